using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Retries, parks and skips for all activities of a run. An activity that fails waits here, for a delay or for an operator. Safe for many
/// threads.
/// </summary>
internal sealed class Obstacles(EffectRun run, Random random)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<object, Obstacle> _byActivity = new(ReferenceEqualityComparer.Instance);
    private readonly SortedSet<Obstacle> _shown = new(Obstacle.Order);
    private long _number;

    public ParkedRetries Retries { get; } = new(run.Effect.Id, run.Feed.Partition, AttemptScope.Of(run), run.Context.Book);

    /// <summary>The first in <see cref="Obstacle.Order"/> that no operator has resumed; null if there is none.</summary>
    public Obstacle? Worst
    {
        get
        {
            lock (_lock)
                return _shown.Min;
        }
    }

    /// <summary>How many activities are failing.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _shown.Count;
        }
    }

    /// <summary>Reports a failure, and waits until the activity may try again. If the failure ends the run, that is never.</summary>
    /// <param name="activity">Identifies what has failed.</param>
    /// <param name="error">Its error.</param>
    /// <param name="offset">The record that it holds back.</param>
    /// <param name="isAllowedIn">Whether the activity's own limits allow a retry after parking and a delay; null if it has none.</param>
    /// <exception cref="OperationCanceledException">The run ends.</exception>
    public async ValueTask<Resumption> WaitAsync(
        object activity, Exception error, JournalOffset offset, Func<TimeSpan, bool>? isAllowedIn = null)
    {
        var (obstacle, delay) = Add(activity, error, offset);
        Retries.NoteSurvived(obstacle.Spot);
        if (!obstacle.Resumed.IsSettled)
        {
            run.Log(obstacle.State, offset, error, obstacle.Recorded);
            run.Changed();
            await PauseAsync(obstacle, delay, isAllowedIn).ConfigureAwait(false);
        }
        run.Ending.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (!obstacle.Resumed.IsSettled)
                return Resumption.Due;
            _byActivity.Remove(activity); // an operator's retry starts the count again
        }
        Retries.Forget(obstacle.Spot);
        if (!obstacle.IsSkipped)
            return Resumption.Retried;
        run.Progress.Skip(obstacle.Recorded!);
        return Resumption.Skipped;
    }

    /// <summary>An activity has succeeded.</summary>
    public void Clear(object activity)
    {
        Obstacle? obstacle;
        lock (_lock)
        {
            if (!_byActivity.Remove(activity, out obstacle))
                return;
            _shown.Remove(obstacle);
        }
        if (activity is Delivery || run.Progress.Checkpoint > obstacle.Spot?.Offset)
            Retries.Forget(obstacle.Spot);
        else
            Retries.NoteSurvived(obstacle.Spot); // a start that succeeds may still meet the same failure
        run.Changed();
    }

    /// <summary>Retries all that is parked, or skips an event that is parked or being retried.</summary>
    /// <param name="skip">The offset of the event to skip; null to retry.</param>
    /// <returns>False if there is no such obstacle.</returns>
    public bool TryResume(JournalOffset? skip)
    {
        List<Obstacle> meant;
        lock (_lock)
        {
            meant = _shown.Min is { State: ProjectionState.Stopped } ? []
                : skip is null ? [.. _shown.TakeWhile(obstacle => obstacle.State == ProjectionState.Parked)]
                : [.. _shown.Where(obstacle => obstacle.Recorded?.Position.Offset == skip).Take(1)];
            foreach (var obstacle in meant)
            {
                _shown.Remove(obstacle);
                obstacle.IsSkipped = skip is not null;
                obstacle.Resumed.TrySetResult(true);
            }
        }
        run.Changed();
        return meant.Count > 0;
    }

    private async ValueTask PauseAsync(Obstacle obstacle, TimeSpan delay, Func<TimeSpan, bool>? isAllowedIn)
    {
        Task resumed = obstacle.Resumed.Task;
        if (obstacle.State == ProjectionState.Parked)
        {
            obstacle.Spot = ParkingSpot.Of(obstacle.Recorded?.Position.Offset ?? obstacle.Offset, obstacle.Recorded);
            if (await Retries.WaitAsync(obstacle.Spot, obstacle.Error, resumed, isAllowedIn).ConfigureAwait(false))
                return;
        }
        await resumed.WaitAsync(delay, run.Context.Time, run.Ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await run.Context.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the thread of the timer
    }

    private (Obstacle Obstacle, TimeSpan Delay) Add(object activity, Exception error, JournalOffset offset)
    {
        var (options, kind, retry) = (run.Context.Options, ProjectionFailures.Of(error), error as RetryEventException);
        lock (_lock)
        {
            if (_byActivity.Remove(activity, out var before))
                _shown.Remove(before);
            if (before is { IsSkipped: true })
                return (before, TimeSpan.Zero); // the skip arrived during the attempt
            var unknown = (before?.UnknownFailures ?? 0) + (kind == FailureKind.RetryThenPark ? 1 : 0);
            var state = kind == FailureKind.Stop ? ProjectionState.Stopped
                : kind == FailureKind.Park || unknown >= options.AttemptsBeforeParking ? ProjectionState.Parked : ProjectionState.Retrying;
            var obstacle = new Obstacle(error, offset, state, retry?.Failures ?? (before?.Failures ?? 0) + 1,
                before?.Since ?? run.Context.Time.GetTimestamp(), new Promise<bool>(run.Context.Scheduler))
            {
                Number = ++_number, UnknownFailures = unknown, Spot = before?.Spot,
            };
            _shown.Add(_byActivity[activity] = obstacle);
            return (obstacle, state != ProjectionState.Retrying ? Timeout.InfiniteTimeSpan
                : ReactionSettings.DelaysOf(retry?.Policy ?? RetryPolicy.Default, options).After(obstacle.Failures, random.NextDouble()));
        }
    }
}
