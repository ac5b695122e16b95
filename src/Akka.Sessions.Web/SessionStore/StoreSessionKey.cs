using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Akka.Sessions.Web.SessionStore;

/// <summary>
/// The key that <c>UseSession()</c> keeps in its cookie. It outlives the session, but the id of an ended session never comes back. So a key
/// stands for several ids, one after another, which every member calculates in the same way.
/// </summary>
internal readonly record struct StoreSessionKey(string Value)
{
    /// <summary>The number of ids of one key. The session of a key can end this often within the retention of tombstones.</summary>
    public const int Generations = 4;

    private const int IdBytes = 24;

    /// <summary>Doesn't show the key, because whoever has it can calculate the ids.</summary>
    public override string ToString() => IdOf(0).ToString();

    public SessionId IdOf(int generation)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes($"{generation}/{Value}"), hash);
        return new(Base64Url.EncodeToString(hash[..IdBytes]));
    }
}
