using Akka.Sessions.Web.Tests.Nodes;
using Microsoft.AspNetCore.Http;

namespace Akka.Sessions.Web.Tests.Requests;

/// <summary>Middleware that sets the same values at each request.</summary>
public sealed class EqualValueTests
{
    [Theory]
    [InlineData("GET", "en", false)]
    [InlineData("GET", "de", true)]
    [InlineData("POST", "en", true)]
    public async Task An_equal_value_is_no_write_in_a_request_whose_method_only_reads(string method, string value, bool isWrite)
    {
        SessionToken? token = null;
        await using var node = await OneNode.ServingAsync(Way.UseAkkaSessions, async http =>
        {
            http.Session.SetString("language", http.Request.Path.Value![1..]);
            http.GetReplicatedSession().Principal = "ann";
            await http.Session.CommitAsync();
            token = ((Web.Requests.RequestSession)http.GetReplicatedSession()).LastCommit?.Token;
        });
        var browser = node.Visit();
        await browser.GetAsync("/en");
        browser.Method = new(method);

        await browser.GetAsync($"/{value}");

        Assert.Equal(isWrite, token is not null);
    }

    [Fact]
    public async Task With_three_nodes_the_responses_stay_cacheable()
    {
        await using var cluster = await WebCluster.StartAsync(3, http =>
        {
            http.Session.SetString("language", "en");
            http.Response.Headers.CacheControl = "public, max-age=60";
            return Task.CompletedTask;
        });
        var browser = cluster.Visit();
        await browser.GetAsync();

        for (var file = 0; file < 20; file++)
            Assert.True((await browser.GetAsync(cluster.At(file % 3, "/"))) is { SetCookies: [], Headers.CacheControl.Public: true });
    }
}
