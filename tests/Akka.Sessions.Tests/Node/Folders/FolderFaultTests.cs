using Akka.Sessions.Tests.Generators;
using Xunit.Abstractions;

namespace Akka.Sessions.Tests.Folders;

/// <summary>What a node does with a folder that is full, read-only, damaged, or another application's.</summary>
public sealed class FolderFaultTests(ITestOutputHelper output) : IDisposable
{
    private readonly ScratchFolder _folder = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_full_disk_costs_the_sessions_in_the_folder_but_no_key_until_there_is_room_again(bool isRoomAgain)
    {
        using (var node = Start())
        {
            node.Keys.Add("key");
            node.Set(1, "tea");
            node.Set(2, new string('x', 1000));
            node.Write();
            node.Room = 500;
            node.End(1);
            node.Write();
            node.Write(seconds: 10);
            Assert.True(node.IsFailing);
            if (isRoomAgain) node.Room = long.MaxValue;
            node.Write(seconds: 10);
            Assert.Equal(!isRoomAgain, node.IsFailing);
            Assert.Equal(isRoomAgain ? [2402, 2404] : [2402], node.Events);
        }

        using var next = Start();
        Assert.Equal(isRoomAgain ? "ended" : null, next.FoundCart(1));
        Assert.Equal(["key"], next.Found.Keys);
    }

    [Fact]
    public void A_disk_that_turns_read_only_is_reported_with_what_to_do()
    {
        using var node = Start();
        node.Write();

        node.IsReadOnly = true;
        node.Set(1, "tea");
        node.Write();

        Assert.Equal([2402, 2403], node.Events);
    }

    [Fact]
    public void The_folder_of_another_application_is_refused()
    {
        using (var node = Start("context = shop")) node.Write();

        var refusal = Assert.Throws<SessionSettingsException>(() => Start("context = blog"));

        Assert.Contains("\"shop\", but this is", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_cut_or_damaged_anywhere_gives_all_sessions_or_an_error_and_none()
    {
        output.WriteLine($"Replay with SESSIONS_SEED={Law.Seed}.");
        var (random, carts) = (new Random((int)Law.Seed), new string?[20]);
        using (var node = Start())
        {
            for (var change = 0; change < 100; change++)
            {
                var number = random.Next(carts.Length);
                if (carts[number] != "ended" && random.Next(6) > 0) node.Set(number, carts[number] = $"cart {change}");
                else node.End(number);
                if (node.Shared.Sessions.HasEnded(WritingNode.IdOf(number))) carts[number] = "ended";
                if (change % 4 == 3) node.Write();
            }
        }

        var sound = File.ReadAllBytes(_folder.PathOf(1));
        for (var trial = 0; trial < 200; trial++)
        {
            var at = random.Next(1, sound.Length);
            File.WriteAllBytes(_folder.PathOf(1), (trial % 3) switch
            {
                0 => sound[..at],
                1 => [.. sound[..at], (byte)~sound[at], .. sound[(at + 1)..]],
                _ => [.. sound, .. sound[at..]],
            });
            using var next = Start();
            Assert.Equal(trial % 3 == 2 ? [] : [2401], next.Events);
            Assert.Equal(trial % 3 == 2 ? carts : new string?[carts.Length], carts.Select((_, number) => next.FoundCart(number)));
        }
    }

    public void Dispose() => _folder.Dispose();

    private WritingNode Start(string hocon = "") => new(_folder.Open(), hocon);
}
