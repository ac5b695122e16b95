namespace Akka.Sessions.Members;

/// <summary>
/// Decides whether this member is probably cut off from the cluster. It is when it has lost several others at once, or when it stood still:
/// the others may have removed it meanwhile. Its sessions may be old, so load balancers should not choose it.
/// </summary>
/// <param name="tick">How often <see cref="OnTick"/> is called.</param>
/// <param name="acceptablePause">The other members tolerate shorter pauses.</param>
internal sealed class Isolation(TimeSpan tick, TimeSpan acceptablePause)
{
    // Akka.NET's default. Ticks are often late by less than that on a busy machine.
    private static readonly TimeSpan ShortestStandstill = TimeSpan.FromSeconds(3);

    // By then the cluster has removed one side. If it has not, it won't, and all sides go on.
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly TimeSpan _standstill = acceptablePause > ShortestStandstill ? acceptablePause : ShortestStandstill;
    private Moment? _lastTick;
    private DateTimeOffset? _since;
    private bool _hasStoodStill;

    /// <summary>
    /// Returns how long this member stood still before this tick; <see langword="null"/> if it did not, or was the only member.
    /// </summary>
    public TimeSpan? OnTick(Moment now, bool hasCompany)
    {
        var passed = _lastTick is { } last ? now.Since(last) : TimeSpan.Zero;
        _lastTick = now;
        if (passed - tick < _standstill || !hasCompany) return null;
        _hasStoodStill = true;
        return passed;
    }

    /// <summary>Another member has answered, so it still knows this one.</summary>
    public void OnAnswer() => _hasStoodStill = false;

    /// <param name="others">The number of other members that had all sessions, and are not down.</param>
    /// <param name="isHeard">Whether any of them answers.</param>
    /// <param name="now">The current time.</param>
    public bool IsCutOff(int others, bool isHeard, DateTimeOffset now)
    {
        // When only two members lose each other, either may be the one that goes on.
        if (others == 0 || (!_hasStoodStill && (isHeard || others == 1)))
        {
            _hasStoodStill = false;
            _since = null;
            return false;
        }

        _since ??= now;
        return now - _since < Longest;
    }
}
