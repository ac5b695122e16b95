using static Akka.Sessions.Tests.Generators.SomeMembers;

namespace Akka.Sessions.Tests.Lifecycle;

/// <summary>Whether the sessions in B's folder return, and which node goes first. Ends are known for five minutes.</summary>
public sealed class FolderRulesTests
{
    private static readonly ListedNodes Three = LifeOfB.ListOf(A, B, C) with { IsComplete = true };

    [Fact]
    public void A_single_node_waits_for_nobody()
    {
        var b = Start(LifeOfB.ListOf(B) with { IsComplete = true }, Folder(minutesAgo: 600), B);

        b.Run(1);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, Sources: [], MissingFolders: 0 });
    }

    [Fact]
    public void The_latest_folder_goes_first_and_the_other_nodes_get_its_ends_before_they_merge_theirs()
    {
        var b = Start(Three, Folder(minutesAgo: 602), C, B, A);
        Says(b, A, new(Folder(minutesAgo: 600), null));
        Says(b, C, new(Folder(minutesAgo: 601), null));
        b.Run(1);
        Assert.Null(b.Life.Folder.Verdict);
        Assert.Contains("10.0.0.1:4053 has the latest folder", b.Awaited, StringComparison.Ordinal);

        Says(b, A, new(null, Folder(minutesAgo: 600).Ends));
        b.Run(1);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, Sources: [var source] } && source == A);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(6, false)]
    public void A_folder_returns_to_a_running_cluster_for_as_long_as_that_knows_the_ends(int minutesAgo, bool isRecent)
    {
        var b = Start(Three, Folder(minutesAgo), B, A);
        Says(b, A, new(null, new(Now.AddMinutes(-5), [])));

        b.Run(1);

        Assert.Equal(isRecent, b.Life.Folder.Verdict!.IsRecent);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(6, false)]
    public void A_node_of_an_earlier_release_knows_the_ends_for_the_usual_time(int minutesAgo, bool isRecent)
    {
        var b = Start(Three, Folder(minutesAgo), B, A);
        Says(b, A, state: null);

        b.Run(1);

        Assert.Equal(isRecent, b.Life.Folder.Verdict!.IsRecent);
    }

    [Fact]
    public void A_member_whose_sessions_have_not_started_is_waited_for_and_outdates_no_folder()
    {
        var b = Start(Three, Folder(minutesAgo: 600), C, B, A);
        b.AnswersWithoutCard(A);
        Says(b, C, new(Folder(minutesAgo: 601), null));

        b.Run(150);
        Assert.Contains("only 2 of 3 are back", b.Awaited, StringComparison.Ordinal);
        b.Run(5);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, MissingFolders: 1 });
    }

    [Fact]
    public void A_member_with_sessions_and_without_cards_counts_as_the_first_release_only_after_a_while()
    {
        var b = Start(Three, Folder(minutesAgo: 600), B, A);
        b.AnswersWithoutCard(A, hasSessions: true);

        b.Run(30);
        Assert.Null(b.Life.Folder.Verdict);
        b.Run(1);

        Assert.False(b.Life.Folder.Verdict!.IsRecent);
    }

    [Fact]
    public void A_node_that_ran_apart_has_missed_the_ends_since_it_was_parted()
    {
        var b = Start(Three, Folder(minutesAgo: 1, B) with { ApartSince = Now.AddHours(-1) }, B, A);
        Says(b, A, new(null, new(Now.AddMinutes(-5), [])));

        b.Run(1);

        Assert.False(b.Life.Folder.Verdict!.IsRecent);
    }

    [Fact]
    public void Of_two_clusters_that_ran_until_the_stop_the_bigger_one_goes_first()
    {
        var b = Start(Three, Folder(minutesAgo: 601, B, C), C, B, A);
        Says(b, A, new(Folder(minutesAgo: 600, A), null));
        Says(b, C, new(Folder(minutesAgo: 602, B, C), null));

        b.Run(1);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, Sources: [] });
    }

    [Fact]
    public void Fewer_than_half_of_the_nodes_never_resume_and_half_of_them_only_after_a_while()
    {
        var b = Start(Three, Folder(minutesAgo: 600), B);
        b.Finds(A, Finding.Closed);
        b.Finds(C, Finding.Closed);
        b.Run(3600);
        Assert.Contains("only 1 of 3 are back", b.Awaited, StringComparison.Ordinal);

        b.Here = LifeOfB.ClusterOf(C, B) with { WallTime = Now };
        Says(b, C, new(Folder(minutesAgo: 700), null));
        b.Run(150);
        Assert.Null(b.Life.Folder.Verdict);
        b.Run(1);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, MissingFolders: 1 });
    }

    [Fact]
    public void Behind_a_name_the_folder_says_how_many_nodes_to_wait_for_until_there_may_be_fewer()
    {
        var b = Start(new(["shop:4053"], [B.Address]), Folder(minutesAgo: 600), B);

        b.Run(600);
        Assert.Contains("only 1 of 3 are back", b.Awaited, StringComparison.Ordinal);
        b.Run(1);

        Assert.NotNull(b.Life.Folder.Verdict);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(-700)]
    public void A_node_that_began_without_a_folder_outdates_no_folder_whatever_its_clock_says(int itsStart)
    {
        var b = Start(Three, Folder(minutesAgo: 600, B, C), C, B, A);
        Says(b, A, new(null, new(Now.AddMinutes(itsStart), []) { IsFresh = true }));
        Says(b, C, new(Folder(minutesAgo: 601, B, C), null));

        b.Run(1);

        Assert.True(b.Life.Folder.Verdict is { IsRecent: true, Sources: [], MissingFolders: 1 });
    }

    [Fact]
    public void A_node_without_a_folder_stays_fresh_until_it_has_served_for_five_minutes()
    {
        var b = Start(Three, folder: null, B);
        b.Here = b.Here with { IsWhole = true };
        b.Run(3600);
        b.Here = b.Here with { IsReady = true };

        b.Run(300);
        Assert.True(b.Life.Folder.State.Ends!.IsFresh);
        b.Run(1);

        Assert.True(b.Life.Folder.State.Ends is { IsFresh: false, Since: var since } && since == Now.AddMinutes(-5));
    }

    [Fact]
    public void After_a_stop_only_the_time_counts_in_which_the_cluster_has_run()
    {
        var b = Start(LifeOfB.ListOf(B) with { IsComplete = true }, Folder(minutesAgo: 600), B);
        b.Run(1);
        b.Here = b.Here with { IsWhole = true };

        b.Run(300);
        Assert.Equal(Now.AddMinutes(-605), b.Life.Folder.State.Ends!.Since);
        b.Run(1);

        Assert.Equal(Now.AddMinutes(-5), b.Life.Folder.State.Ends.Since);
    }

    private static LifeOfB Start(ListedNodes list, FolderSummary? folder, params MemberId[] holders) =>
        new(list, folder: folder) { Here = LifeOfB.ClusterOf(holders) with { WallTime = Now } };

    private static void Says(LifeOfB b, MemberId member, FolderState? state) => b.Answers(b.CardOf(member) with { Folder = state });

    private static FolderSummary Folder(int minutesAgo, params MemberId[] with)
    {
        var (at, members) = (Now.AddMinutes(-minutesAgo), with.Length > 0 ? with : [A, B, C]);
        return new(at, at, new(at.AddMinutes(-5), [.. members.Select(ClusterEvidence.HashOf)])) { ClusterSize = members.Length };
    }
}
