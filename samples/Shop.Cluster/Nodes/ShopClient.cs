using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace Shop.Cluster.Nodes;

/// <summary>One browser: it has its own cookies and goes to whichever node it likes. Cookies belong to a host, not to a port.</summary>
internal sealed class ShopClient
{
    private static readonly HttpMessageInvoker Http = new(new SocketsHttpHandler
    {
        UseCookies = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(20),
    });

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly CookieContainer _cookies = new();

    public Task<Reply> GetAsync(ShopNode node, string path) => SendAsync(HttpMethod.Get, node, path);

    public Task<Reply> PostAsync(ShopNode node, string path) => SendAsync(HttpMethod.Post, node, path);

    /// <summary>Another browser with the cookies that this one has now: what a thief of the cookies would have.</summary>
    public ShopClient Copy(ShopNode node)
    {
        var copy = new ShopClient();
        copy._cookies.Add(_cookies.GetCookies(node.Url));
        return copy;
    }

    /// <summary>Sends a request with this browser's cookies, or with <paramref name="forged"/> ones.</summary>
    public async Task<Reply> SendAsync(HttpMethod method, ShopNode node, string path, string? forged = null)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        using var request = new HttpRequestMessage(method, new Uri(node.Url, path));
        if ((forged ?? _cookies.GetCookieHeader(node.Url)) is { Length: > 0 } cookies) request.Headers.Add("Cookie", cookies);
        try
        {
            using var response = await Http.SendAsync(request, timeout.Token);
            if (response.Headers.TryGetValues("Set-Cookie", out var set))
            {
                foreach (var cookie in set) _cookies.SetCookies(node.Url, cookie);
            }

            return new(response.StatusCode, await response.Content.ReadAsStringAsync(timeout.Token));
        }
        // The second where a node is killed at the moment of connecting: the client asks a socket that is gone who is at its end.
        catch (Exception e) when (e is HttpRequestException or SocketException)
        {
            return new(null, e.InnerException?.Message ?? e.Message);
        }
        catch (OperationCanceledException)
        {
            return new(null, $"no answer within {Timeout.TotalSeconds} s");
        }
    }

    /// <summary>What came back: a status and a body, or no status and the reason why nothing came.</summary>
    internal sealed record Reply(HttpStatusCode? Status, string Body)
    {
        public bool IsOk => Status is HttpStatusCode.OK;

        public T Expect<T>(ShopNode node) => IsOk
            ? JsonSerializer.Deserialize<T>(Body, Json)!
            : throw new HttpRequestException($"{node.Name} answered {this}");

        public override string ToString() => Status is null ? $"nothing: {Body}" : $"{(int)Status}: {Body}";
    }
}
