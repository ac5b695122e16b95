namespace Akka.Sessions.Tests.Leases;

/// <summary>Who takes part, what becomes of them, and when the others hear of it.</summary>
internal sealed partial class LeaseCluster
{
    private readonly Dictionary<MemberId, MemberPhase> _members = [];
    private readonly HashSet<MemberId> _unreachable = [];
    private readonly HashSet<MemberId> _cutOff = [];
    private readonly HashSet<MemberId> _behind = [];
    private int _started;
    private bool _isInTrouble;

    public void BeginTrouble(int untilMilliseconds)
    {
        for (var at = 2000; at < untilMilliseconds; at += Random.Next(500, 4000)) After(TimeSpan.FromMilliseconds(at), Strike);
        for (var at = 2000; at < untilMilliseconds; at += Random.Next(1000, 4000)) After(TimeSpan.FromMilliseconds(at), FallBehind);
    }

    private void Start()
    {
        _started++;
        var life = new LeaseMember(this, new MemberId($"node-{_started}", 100 + _started), _limits);
        _lives.Add(life);
        // By state transfer.
        foreach (var other in Living.Where(other => other != life && !_cutOff.Contains(other.Id)))
        {
            foreach (var (stream, number) in other.Applied) life.Applied[stream] = Math.Max(number, life.Applied.GetValueOrDefault(stream));
        }

        _members[life.Id] = MemberPhase.Joining;
        TellAll();
        After(Between(100, 700), () =>
        {
            if (!_members.ContainsKey(life.Id)) return;
            _members[life.Id] = MemberPhase.Up;
            TellAll();
        });
        After(TimeSpan.Zero, Tick);

        void Tick()
        {
            if (!life.IsAlive) return;
            life.Tick();
            After(TimeSpan.FromMilliseconds(200), Tick);
        }
    }

    private void Strike()
    {
        if (_isInTrouble) return;
        LeaseMember[] able = [.. Living.Where(life => _members.GetValueOrDefault(life.Id) is MemberPhase.Up)];
        if (able.Length == 0) return;
        var one = able[Random.Next(able.Length)];
        switch (Random.Next(4))
        {
            case 0 when able.Length > 1: Crash(one); break;
            case 1 when able.Length > 2: CutOff(one); break;
            case 2 when able.Length > 1: Leave(one); break;
            default: Start(); break;
        }
    }

    // It takes part, and applies nothing for a while.
    private void FallBehind()
    {
        LeaseMember[] living = [.. Living];
        var slow = living[Random.Next(living.Length)].Id;
        _behind.Add(slow);
        After(Between(500, 4000), () => _behind.Remove(slow));
    }

    private void Crash(LeaseMember dead)
    {
        _isInTrouble = true;
        dead.IsAlive = false;
        After(Between(200, 1000), () => Suspect(dead));
        After(Between(1200, 3000), () => Remove(dead));
    }

    // It comes back in time, or the others remove it, and it goes on for a while without knowing.
    private void CutOff(LeaseMember one)
    {
        _isInTrouble = true;
        _cutOff.Add(one.Id);
        After(Between(200, 1000), () => Suspect(one));
        if (Random.Next(2) == 0)
        {
            After(Between(1200, 3000), () =>
            {
                _cutOff.Remove(one.Id);
                _unreachable.Remove(one.Id);
                _isInTrouble = false;
                TellAll();
            });
            return;
        }

        After(Between(1200, 3000), () => Remove(one));
        After(Between(3000, 5000), () => one.IsAlive = false);
    }

    private void Leave(LeaseMember one)
    {
        _members[one.Id] = MemberPhase.Leaving;
        TellAll();
        After(Between(300, 900), () =>
        {
            if (!_members.ContainsKey(one.Id)) return;
            // It leaves when the others have all that it has.
            foreach (var other in Living)
            {
                foreach (var (stream, number) in one.Applied)
                    other.Applied[stream] = Math.Max(number, other.Applied.GetValueOrDefault(stream));
            }

            _members.Remove(one.Id);
            TellAll();
            After(Between(300, 900), () => one.IsAlive = false);
        });
    }

    private void Suspect(LeaseMember one)
    {
        _unreachable.Add(one.Id);
        TellAll();
    }

    private void Remove(LeaseMember one)
    {
        _members.Remove(one.Id);
        _unreachable.Remove(one.Id);
        _isInTrouble = false;
        TellAll();
    }

    private void TellAll()
    {
        foreach (var life in Living) After(Between(1, 250), () => Tell(life));
    }

    private void Tell(LeaseMember life)
    {
        if (!life.IsAlive) return;
        if (_members.ContainsKey(life.Id) && !_cutOff.Contains(life.Id))
            life.See(_members.Select(member => new ViewMember(member.Key, member.Value, !_unreachable.Contains(member.Key))));
        // What is cut off knows only that it reaches nobody.
        else if (_cutOff.Contains(life.Id))
            life.See(life.View.Members.Select(member => member with { IsReachable = member.Id == life.Id }));
    }
}
