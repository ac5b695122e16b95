using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement;

namespace Akka.Sessions.Web.Keys;

/// <summary>
/// A key that is read again if it can't be decrypted, for example because a vault doesn't answer. Data Protection's key remembers the
/// exception for good, and its key manager remembers the key.
/// </summary>
/// <param name="first">The key.</param>
/// <param name="readAgain">Returns all keys, without any remembered exception.</param>
/// <param name="clock">The time.</param>
internal sealed class RetryingKey(IKey first, Func<IEnumerable<IKey>> readAgain, TimeProvider clock)
{
    // Otherwise every request would wait for a vault that is down.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile IKey _key = first;
    private long? _failedAt;

    public bool IsRevoked => _key.IsRevoked;

    public IAuthenticatedEncryptor? CreateEncryptor()
    {
        var key = _key;
        try
        {
            return key.CreateEncryptor();
        }
        catch (Exception)
        {
            return Retry(key);
        }
    }

    // If it is too early, the key throws the exception that it remembers.
    private IAuthenticatedEncryptor? Retry(IKey failed)
    {
        lock (_lock)
        {
            if (_key != failed || (_failedAt is { } at && clock.GetElapsedTime(at) < RetryInterval)) return _key.CreateEncryptor();
            try
            {
                _key = readAgain().FirstOrDefault(key => key.KeyId == failed.KeyId) ?? failed;
                return _key.CreateEncryptor();
            }
            catch (Exception)
            {
                _failedAt = clock.GetTimestamp();
                throw;
            }
        }
    }
}
