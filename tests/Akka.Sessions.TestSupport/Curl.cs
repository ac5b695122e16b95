using System.Net;

namespace Akka.Sessions.TestSupport;

/// <summary>As much of <c>curl</c> as the pages use, for machines that have none.</summary>
public sealed class Curl
{
    private readonly Dictionary<string, CookieContainer> _jars = new(StringComparer.Ordinal);

    /// <summary>The body of the answer, whatever its status; or why there is none.</summary>
    public async Task<string> RunAsync(string[] arguments)
    {
        var (method, cookies, url) = (HttpMethod.Get, new CookieContainer(), "");
        for (var at = 0; at < arguments.Length; at++)
        {
            switch (arguments[at])
            {
                case "-b" or "-c":
                    cookies = Jar(arguments[++at]);
                    break;
                case "-X":
                    method = new(arguments[++at]);
                    break;
                case ['-', ..]:
                    throw new NotSupportedException($"Nobody has told this test what {arguments[at]} means.");
                default:
                    url = arguments[at];
                    break;
            }
        }

        return await SendAsync(method, url, cookies);
    }

    private static async Task<string> SendAsync(HttpMethod method, string url, CookieContainer cookies)
    {
        using var client = new HttpClient(new SocketsHttpHandler { CookieContainer = cookies, AllowAutoRedirect = false });
        using var request = new HttpRequestMessage(method, url);
        try
        {
            using var answer = await client.SendAsync(request);
            return await answer.Content.ReadAsStringAsync();
        }
        // The second where a node is killed at the moment of connecting.
        catch (Exception nobody) when (nobody is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return $"curl: {nobody.Message}";
        }
    }

    private CookieContainer Jar(string file) => _jars.TryGetValue(file, out var jar) ? jar : _jars[file] = new();
}
