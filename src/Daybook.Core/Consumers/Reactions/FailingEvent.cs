using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>An event that a reaction has failed on, and an operator's decision about it. Safe for many threads.</summary>
internal sealed class FailingEvent(RecordedEvent recorded, Scheduler scheduler, TimeProvider time)
{
    private readonly Promise<bool> _resumed = new(scheduler);
    private readonly long _since = time.GetTimestamp();
    private volatile bool _isSkipped;

    public RecordedEvent Recorded => recorded;

    /// <summary>The time since the first failure.</summary>
    public TimeSpan Lasting => time.GetElapsedTime(_since);

    /// <summary>Whether an operator has asked to retry or skip it.</summary>
    public bool IsResumed => _resumed.IsSettled;

    public bool IsSkipped => _isSkipped;

    public bool Is(RecordedEvent? other) => other is not null && other.Stream == recorded.Stream && other.Version == recorded.Version;

    /// <summary>Whether an error is about another event, which means that the reaction has got past this one.</summary>
    public bool IsPassedBy(Exception error) =>
        ((error as RetryEventException)?.Recorded ?? (error as PoisonEventException)?.Recorded) is { } other && !Is(other);

    public void Resume(bool skip)
    {
        _isSkipped |= skip;
        _resumed.TrySetResult(true);
    }

    /// <summary>Waits for a delay, or until an operator resumes.</summary>
    /// <returns>Whether the event is to be skipped.</returns>
    public async ValueTask<bool> WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        await ((Task)_resumed.Task).WaitAsync(delay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await scheduler.YieldAsync().ConfigureAwait(false); // leaves the thread of the timer
        cancellationToken.ThrowIfCancellationRequested();
        return _isSkipped;
    }
}
