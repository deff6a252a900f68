using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>Polls the checkpoints of a sink, so that lost commits are noticed on partitions that get no events.</summary>
/// <param name="sink">The sink; null if it can be checked only by starting again.</param>
internal sealed class SinkWatch(IRollbackAwareSink? sink)
{
    /// <summary>A sink that cannot read its checkpoints pays with a write for each, so it is checked less often.</summary>
    private const int RoundsPerClaim = 5;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private long _round;
    private bool _isFailing;
    private long _applied;
    private long _changedIn;

    public IRollbackAwareSink? Sink => sink;

    /// <summary>Null until it is started.</summary>
    public Job? Job { get; private set; }

    /// <returns>Null for a sink that cannot lose commits.</returns>
    public static SinkWatch? Of(IProjectionSink sink) =>
        sink is IRollbackAwareSink { CanRollBack: false } ? null : new(sink as IRollbackAwareSink);

    /// <summary>Starts polling, unless it has started. One caller at a time.</summary>
    /// <param name="jobs">Runs the polling.</param>
    /// <param name="runners">Lists the runners that have a guard.</param>
    public void Start(JobSupervisor jobs, Func<IEnumerable<ProjectionRunner>> runners) => Job ??= jobs.Start(
        new("sink-watch") { First = NextRun.After(s_interval), Backoff = new(s_interval, s_interval) },
        (_, stop) => StepAsync(runners, stop));

    private async ValueTask<NextRun> StepAsync(Func<IEnumerable<ProjectionRunner>> runners, CancellationToken stop)
    {
        var (mayClaim, restarts) = (++_round % RoundsPerClaim == 0, false);
        CheckpointGuard[] guards = [.. runners().Where(each => each.Status.State != ProjectionState.Stopped).Select(each => each.Guard!)];
        try
        {
            if (!IsIdle(guards, _round) || mayClaim || _isFailing)
                (restarts, _isFailing) = (!await TryCompareAsync(guards, stop).ConfigureAwait(false) && mayClaim, false);
            return NextRun.After(s_interval);
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            // An outage passes. Anything else, such as a missing table, must show in the status of the projections.
            (restarts, _isFailing) = (ProjectionFailures.Of(error) != FailureKind.Retry, true);
            throw;
        }
        finally
        {
            foreach (var runner in restarts ? runners().Where(each => each.Status.State == ProjectionState.Running) : [])
                runner.Guard!.Recheck(null);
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
                guard.Recheck(found);
        }
        return true;
    }
}
