using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>The waits for a runner to reach their targets. Safe for many threads.</summary>
internal sealed class CheckpointWaiters(Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly List<Waiter> _waiting = [];
    private RunnerReach _reach = new(new OffsetCheckpoint(default));

    /// <summary>Whether there is a wait that has not ended, even if its caller has given up.</summary>
    internal bool Any
    {
        get
        {
            lock (_lock)
                return _waiting.Count > 0;
        }
    }

    /// <summary>Whether one of them needs a stored checkpoint even for records that change nothing.</summary>
    internal bool NeedStore
    {
        get
        {
            lock (_lock)
                return _waiting.Exists(static waiter => !waiter.Target.IsQuery);
        }
    }

    /// <summary>Completes with the stored checkpoint when the runner has reached a target; fails when it cannot for now.</summary>
    internal ValueTask<IProjectionCheckpoint> WaitAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_reach.Has(target))
                return new(_reach.Stored);
            if (_reach.Halted is { } error)
                return ValueTask.FromException<IProjectionCheckpoint>(error);
            var waiter = new Waiter(target, scheduler);
            _waiting.Add(waiter);
            return ReachedAsync(waiter, cancellationToken);
        }
    }

    /// <summary>Ends the waits that can end now. Later ones are judged in the same way.</summary>
    internal void Release(RunnerReach reach)
    {
        lock (_lock)
        {
            _reach = reach;
            if (_waiting.Count > 0)
                _waiting.RemoveAll(TryEnd);
        }
    }

    private bool TryEnd(Waiter waiter) => _reach.Has(waiter.Target)
        ? waiter.TrySetResult(_reach.Stored)
        : _reach.Halted is { } error && waiter.TrySetException(error);

    /// <summary>A job that waits here is not stuck: the consumer reports that itself.</summary>
    private async ValueTask<IProjectionCheckpoint> ReachedAsync(Waiter waiter, CancellationToken cancellationToken)
    {
        using var unwatched = Job.SuspendWatch();
        try
        {
            return await waiter.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            lock (_lock)
            {
                if (_waiting.Count > 1) // replies that time out must not pile up behind a stuck projection
                    _waiting.Remove(waiter);
            }
            throw;
        }
    }

    private sealed class Waiter(BuildTarget target, Scheduler scheduler) : Promise<IProjectionCheckpoint>(scheduler)
    {
        public BuildTarget Target => target;
    }
}

/// <summary>How far a runner has come, and why it comes no further.</summary>
/// <param name="Stored">What its sink has committed.</param>
internal readonly record struct RunnerReach(IProjectionCheckpoint Stored)
{
    /// <summary>What a query may rely on: <see cref="Stored"/>, or the end of later records that change nothing. Null before the first
    /// claim, and while the runner is halted.</summary>
    public IProjectionCheckpoint? Readable { get; init; }

    /// <summary>Null unless the runner cannot continue by itself.</summary>
    public DaybookException? Halted { get; init; }

    public bool Has(BuildTarget target) => (target.IsQuery ? Readable : Stored) is { } at && target.IsReachedBy(at);
}
