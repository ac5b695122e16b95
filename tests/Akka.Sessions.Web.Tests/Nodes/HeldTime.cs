namespace Akka.Sessions.Web.Tests.Nodes;

/// <summary>The system's time, but that one wait, <see cref="Wait"/> by its length, is over when the test says so.</summary>
internal sealed class HeldTime : TimeProvider
{
    public static readonly TimeSpan Wait = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _isOver = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void LetGo() => _isOver.TrySetResult();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime != Wait) return base.CreateTimer(callback, state, dueTime, period);
        var timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        _ = _isOver.Task.ContinueWith(_ => timer.Change(TimeSpan.Zero, period), TaskScheduler.Default);
        return timer;
    }
}
