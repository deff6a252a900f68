using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Throttles background work to a share of one processor's time, by running one item at a time and pausing after each. It is thread-safe.
/// </summary>
/// <param name="share">The share of the time that is spent working; more than 0, at most 1.</param>
/// <param name="time">Measures the work and drives the pauses.</param>
/// <param name="scheduler">The scheduler that resumes waiting callers, or null for the thread pool.</param>
public sealed class ProjectionPace(double share, TimeProvider time, Scheduler? scheduler = null)
{
    private static readonly TimeSpan s_longestSilence = TimeSpan.FromSeconds(30);

    private readonly AsyncLock _turn = new(scheduler ?? Scheduler.ThreadPool);
    private readonly double _pauses = share is > 0 and <= 1
        ? (1 - share) / share
        : throw new DaybookException(ErrorCode.InvalidArgument, $"The pace share is {share}; it must be greater than 0 and at most 1.");

    /// <summary>Is raised after each piece of work, and now and then during a long pause.</summary>
    internal event Action? TurnEnded;

    /// <summary>Does a piece of work when its turn has come, and then pauses.</summary>
    internal async ValueTask<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        var began = time.GetTimestamp();
        var result = await work().ConfigureAwait(false);
        TurnEnded?.Invoke();
        var (ended, pause) = (time.GetTimestamp(), time.GetElapsedTime(began) * _pauses);
        for (; pause > s_longestSilence; (pause, ended) = (pause - time.GetElapsedTime(ended), time.GetTimestamp()))
        {
            await (scheduler ?? Scheduler.ThreadPool).DelayAsync(s_longestSilence, time, cancellationToken).ConfigureAwait(false);
            TurnEnded?.Invoke();
        }
        if (pause > TimeSpan.Zero)
            await (scheduler ?? Scheduler.ThreadPool).DelayAsync(pause, time, cancellationToken).ConfigureAwait(false);
        return result;
    }
}
