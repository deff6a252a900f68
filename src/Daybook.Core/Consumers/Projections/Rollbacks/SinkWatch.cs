using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Polls the checkpoints of a sink, so that lost commits are noticed on partitions that get no events.</summary>
/// <param name="sink">The sink; null if it can be checked only by starting again.</param>
/// <param name="scheduler">Runs the polling.</param>
/// <param name="time">The clock.</param>
internal sealed class SinkWatch(IRollbackAwareSink? sink, Scheduler scheduler, TimeProvider time) : IAsyncDisposable
{
    /// <summary>A sink that cannot read its checkpoints pays with a write for each, so it is checked less often.</summary>
    private const int RoundsPerClaim = 5;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task? _running;
    private long _applied;
    private long _changedIn;

    public IRollbackAwareSink? Sink => sink;

    /// <returns>Null for a sink that cannot lose commits.</returns>
    public static SinkWatch? Of(IProjectionSink sink, Scheduler scheduler, TimeProvider time) =>
        sink is IRollbackAwareSink { CanRollBack: false } ? null : new(sink as IRollbackAwareSink, scheduler, time);

    /// <summary>Starts polling, unless it has started. One caller at a time.</summary>
    /// <param name="runners">Lists the guarded runners, each with its state.</param>
    public void Start(Func<IEnumerable<(CheckpointGuard Guard, ProjectionState State)>> runners) =>
        _running ??= RunAsync(runners, _stop.Token);

    /// <summary>A query that ignores its token is left behind; it changes nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
            return;
        await EndAsync().WaitAsync(AttachedBuild.Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task EndAsync()
    {
        await scheduler.CancelAsync(_stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_running ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task RunAsync(Func<IEnumerable<(CheckpointGuard Guard, ProjectionState State)>> runners, CancellationToken stop)
    {
        for (var round = 1L; ; round++)
        {
            await scheduler.DelayAsync(s_interval, time, stop).ConfigureAwait(false);
            CheckpointGuard[] guards = [.. runners().Where(each => each.State != ProjectionState.Stopped).Select(each => each.Guard)];
            if (IsIdle(guards, round) && round % RoundsPerClaim != 0)
                continue;
            bool restarts;
            try
            {
                restarts = !await TryCompareAsync(guards, stop).ConfigureAwait(false) && round % RoundsPerClaim == 0;
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                // An outage passes. Anything else, such as a missing table, must show in the status of the projections.
                restarts = ProjectionFailures.Of(error) != FailureKind.Retry;
            }
            foreach (var (guard, _) in restarts ? runners().Where(each => each.State == ProjectionState.Running) : [])
                _ = guard.RecheckAsync(null);
        }
    }

    /// <summary>A database server is polled less often while no checkpoint moves.</summary>
    private bool IsIdle(CheckpointGuard[] guards, long round)
    {
        if (guards.Sum(guard => guard.Checkpoint.Value) is var applied && applied != _applied)
            (_applied, _changedIn) = (applied, round);
        return sink is ISupervisedSink && round - _changedIn >= RoundsPerClaim;
    }

    /// <returns>False if the sink cannot read its checkpoints.</returns>
    private async ValueTask<bool> TryCompareAsync(CheckpointGuard[] guards, CancellationToken stop)
    {
        // A checkpoint of 0 cannot go back, but its tables can be missing. A supervised sink repairs those itself.
        var missing = sink is IVersionedSink versions and not ISupervisedSink ? versions.Missing.Select(each => each.Key).ToList() : [];
        // Taken before the query, so that a batch in between does not look like a loss.
        var expected = guards.Select(guard => (Guard: guard, guard.Checkpoint))
            .Where(each => each.Checkpoint.Value > 0 || missing.Contains(each.Guard.Keys[0].Projection)).ToList();
        if (expected.Count == 0)
            return true;
        CheckpointKey[] keys = [.. expected.SelectMany(each => each.Guard.Keys)];
        if (sink is null || await sink.ReadCheckpointsAsync(keys, stop).ConfigureAwait(false) is not { } stored)
            return false;
        var next = 0;
        foreach (var (guard, checkpoint) in expected)
        {
            var found = new JournalOffset(guard.Keys.Sum(_ => stored[next++].Value));
            if (found < checkpoint || checkpoint.Value == 0)
                _ = guard.RecheckAsync(found);
        }
        return true;
    }
}
