using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Retries, parks and skips for all activities of a run. An activity that fails waits here, for a delay or for an operator. Safe for many
/// threads.
/// </summary>
internal sealed class ActiveFailures(ProjectionId consumer, PartitionId partition, AttemptScope run, Random random)
{
    /// <summary>The activity of the runner itself: it claims, reads and applies.</summary>
    public static readonly object Runner = new();

    private readonly Lock _lock = new();
    private readonly Dictionary<object, ActiveFailure> _byActivity = new(ReferenceEqualityComparer.Instance);
    private readonly SortedSet<ActiveFailure> _shown = new(ActiveFailure.Order);
    private long _number;

    /// <summary>Raised outside of any lock.</summary>
    public event Action? Changed;

    public event Action<RecordedEvent>? Skipped;

    public ParkedRetries Retries { get; } = new(consumer, partition, run);

    /// <summary>The first in <see cref="ActiveFailure.Order"/> that no operator has resumed; null if there is none.</summary>
    public ActiveFailure? Worst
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

    /// <summary>Classifies and logs a failure. It shows from the next change of the status on.</summary>
    public ActiveFailure Add(object activity, Exception error, JournalOffset offset)
    {
        if (ActiveFailure.EventOf(error) is { } recorded)
            MaskedErrors.Note(error, quoting => run.Context.Decoder.Redact(recorded, quoting));
        var text = ExceptionText.Describe(error);
        ActiveFailure failure;
        lock (_lock)
        {
            if (_byActivity.Remove(activity, out var before))
                _shown.Remove(before);
            if (before is { Resumption: Resumption.Skipped })
                return before; // the skip arrived during the attempt
            _shown.Add(_byActivity[activity] = failure = Classify(activity, error, text, offset, before));
        }
        Retries.NoteSurvived(failure.Spot);
        // The offset of an ordered build is the sum over all partitions.
        var at = failure is { State: ProjectionState.Parked, Recorded: { } parked } ? parked.Position : new(partition, offset);
        run.Context.Logger.StateChanged(consumer.Label, at.Partition, failure.State, at.Offset, text, ExceptionText.Readable(error));
        return failure;
    }

    /// <summary>Waits until the activity may try again. If the failure ends the run, that is never.</summary>
    /// <param name="failure">What <see cref="Add"/> has returned.</param>
    /// <param name="isAllowedIn">Whether the activity's own limits allow a retry after parking and a delay; null if it has none.</param>
    /// <exception cref="OperationCanceledException">The run ends.</exception>
    public async ValueTask<Resumption> WaitAsync(ActiveFailure failure, Func<TimeSpan, bool>? isAllowedIn = null)
    {
        Changed?.Invoke();
        if (!failure.Resumed.IsSettled)
            await PauseAsync(failure, isAllowedIn).ConfigureAwait(false);
        run.Ending().ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (failure is { IsOfRunner: true, State: ProjectionState.Parked } && _shown.Remove(failure))
                _byActivity[Runner] = failure with { Count = default }; // it starts again, with all its attempts
            if (failure.Resumption == Resumption.Due)
                return Resumption.Due;
            _byActivity.Remove(failure.Activity); // an operator's retry starts the count again
        }
        Retries.Forget(failure.Spot);
        if (failure.Resumption == Resumption.Skipped)
            Skipped?.Invoke(failure.Recorded!);
        return failure.Resumption;
    }

    /// <summary>An activity has succeeded.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="reached">How far it has come. Until it has passed its parking spot, it may meet the same failure again.</param>
    /// <returns>Whether it had failed before, so that the status must be refreshed.</returns>
    public bool Clear(object activity, JournalOffset reached)
    {
        ActiveFailure? failure;
        lock (_lock)
        {
            if (!_byActivity.Remove(activity, out failure))
                return false;
            _shown.Remove(failure);
        }
        if (reached > failure.Spot?.Offset)
            Retries.Forget(failure.Spot);
        else
            Retries.NoteSurvived(failure.Spot);
        return true;
    }

    /// <summary>Retries all that is parked, or skips an event that is parked or being retried.</summary>
    /// <param name="skip">The offset of the event to skip; null to retry.</param>
    /// <returns>False if there is no such failure.</returns>
    public bool TryResume(JournalOffset? skip)
    {
        List<ActiveFailure> meant;
        lock (_lock)
        {
            meant = _shown.Min is { State: ProjectionState.Stopped } ? []
                : skip is null ? [.. _shown.TakeWhile(failure => failure.State == ProjectionState.Parked)]
                : [.. _shown.Where(failure => failure.Recorded?.Position.Offset == skip).Take(1)];
            foreach (var failure in meant)
            {
                _shown.Remove(failure);
                failure.Resumption = skip is null ? Resumption.Retried : Resumption.Skipped;
                failure.Resumed.TrySetResult(true);
            }
        }
        if (meant.Count > 0)
            Changed?.Invoke();
        return meant.Count > 0;
    }

    private async ValueTask PauseAsync(ActiveFailure failure, Func<TimeSpan, bool>? isAllowedIn)
    {
        Task resumed = failure.Resumed.Task;
        if (failure.State == ProjectionState.Parked)
        {
            failure.Spot = ParkingSpot.Of(failure.Offset, failure.Recorded);
            if (await Retries.WaitAsync(failure.Spot, failure.Error, resumed, isAllowedIn).ConfigureAwait(false))
                return;
        }
        await resumed.WaitAsync(failure.Delay, run.Context.Time, run.Ending()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await run.Context.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the thread of the timer
    }

    /// <summary>The delays of a policy; those that it does not set come from the options.</summary>
    private static Backoff DelaysOf(RetryPolicy policy, ProjectionOptions options)
    {
        var first = policy.FirstDelay ?? options.FirstRetryDelay;
        return new Backoff(first, policy.MaxDelay ?? (first > options.MaxRetryDelay ? first : options.MaxRetryDelay));
    }

    private ActiveFailure Classify(object activity, Exception error, string text, JournalOffset offset, ActiveFailure? before)
    {
        var (options, kind, retry) = (run.Context.Options, ProjectionFailures.Of(error), error as RetryEventException);
        var all = retry?.Failures ?? (before?.Count.All ?? 0) + 1;
        var unknown = (before?.Count.Unknown ?? 0) + (kind == FailureKind.RetryThenPark ? 1 : 0);
        var state = kind == FailureKind.Stop ? ProjectionState.Stopped
            : kind == FailureKind.Park || unknown >= options.AttemptsBeforeParking ? ProjectionState.Parked
            : ProjectionState.Retrying;
        return new ActiveFailure(activity, error, text, offset, state, new Promise<bool>(run.Context.Scheduler))
        {
            Number = ++_number,
            Count = (all, unknown),
            Erasures = run.Context.Decoder.Erasures,
            Since = before?.Since ?? run.Context.Time.GetTimestamp(),
            Spot = before?.Spot,
            Delay = state != ProjectionState.Retrying ? Timeout.InfiniteTimeSpan
                : DelaysOf(retry?.Policy ?? RetryPolicy.Default, options).After(all, random.NextDouble()),
        };
    }
}
