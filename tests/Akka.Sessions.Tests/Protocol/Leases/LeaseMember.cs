namespace Akka.Sessions.Tests.Leases;

/// <summary>A member of a <see cref="LeaseCluster"/>: home and tenant, and how far it has applied the streams of all.</summary>
internal sealed class LeaseMember
{
    private readonly LeaseCluster _cluster;
    private readonly LeaseHome _home;
    private readonly LeaseClient _tenant;

    public LeaseMember(LeaseCluster cluster, MemberId id, LeaseLimits limits)
    {
        _cluster = cluster;
        Id = id;
        View = new View(id, []);
        _home = new(id, limits, HomeOf, Tell);
        _tenant = new(id, limits, HomeOf, Tell);
    }

    public MemberId Id { get; }

    public View View { get; private set; }

    public bool IsAlive { get; set; } = true;

    /// <summary>Users who were granted theirs and have not given it back.</summary>
    public HashSet<LeaseUser> Holding { get; } = [];

    public Dictionary<StreamId, long> Applied { get; } = [];

    public StreamId Stream => new(Id.Incarnation);

    /// <summary>What is left of leases here.</summary>
    public int Left => _tenant.Count + _home.Claims + _home.Sessions;

    public bool Has(StreamCursor written) => Applied.GetValueOrDefault(written.Stream) >= written.Number;

    public void Ask(LeaseUser user) => _tenant.Ask(user.Session, user, _cluster.Now);

    public void GiveBack(LeaseUser user, StreamCursor? written)
    {
        Holding.Remove(user);
        _tenant.GiveBack(user, written, _cluster.Now);
    }

    public void See(IEnumerable<ViewMember> members)
    {
        View = new View(Id, members);
        _home.OnView(View, Cursors, _cluster.Now);
        _tenant.OnView(View, _cluster.Now);
    }

    public void Tick()
    {
        _home.OnTime(_cluster.Now, HasEveryone);
        _tenant.OnTime(_cluster.Now);
    }

    public void Take(ISessionMessage message, MemberId from)
    {
        switch (message)
        {
            case LeaseRequest request: _home.OnRequest(request, from, _cluster.Now); break;
            case LeaseRelease release: _home.OnRelease(release, from); break;
            case LeaseReport report: _home.OnReport(report, from, _cluster.Now); break;
            case LeaseGrant grant:
                _tenant.OnGrant(grant, from, new(Stream, Applied.GetValueOrDefault(Stream)), _cluster.Now);
                break;
            case LeaseRefused refusal: _tenant.OnRefused(refusal, from, _cluster.Now); break;
            case LeaseReleased released: _tenant.OnReleased(released, from); break;
            case LeaseQuestion question when _tenant.Answer(question, Cursors, _cluster.Now) is { } report:
                Tell(question.Member, report);
                break;
        }
    }

    private static MemberId HomeOf(SessionId session, View view) => ExpiryMember.Of(session, view);

    private StreamCursor[] Cursors => [.. Applied.Select(entry => new StreamCursor(entry.Key, entry.Value))];

    // As if everyone's word of it were always fresh: what is dropped too early would show.
    private long HasEveryone(StreamId stream) =>
        View.Members.Min(member => _cluster.Find(member.Id)?.Applied.GetValueOrDefault(stream) ?? 0);

    private void Tell(MemberId to, ISessionMessage message) => _cluster.Carry(this, to, message);
}
