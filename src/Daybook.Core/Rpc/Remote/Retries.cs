using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Asks again while a partition has no owner, moves, is overloaded or does not answer, for a limited time. What is asked must be safe to
/// ask twice, as a command is under its id.
/// </summary>
/// <param name="limit">How long.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures the limit. A pause ends even if a test has stopped this clock.</param>
internal sealed class Retries(TimeSpan limit, Scheduler scheduler, TimeProvider time)
{
    public ValueTask<T> RunAsync<T>(Func<TimeSpan, ValueTask<T>> ask, bool isEndless, CancellationToken cancellationToken) =>
        RunAsync(ask, isEndless, failed: null, cancellationToken);

    /// <summary>Asks until there is a response.</summary>
    /// <param name="ask">One attempt, given how long it may take.</param>
    /// <param name="isEndless">True for a request that is answered when something has happened: only its caller ends the wait.</param>
    /// <param name="failed">Is told of each failure that another attempt follows.</param>
    /// <param name="cancellationToken">Ends the pauses.</param>
    /// <exception cref="DaybookException">The last failure. An <see cref="InDoubtException"/> when an attempt may have had its
    /// effect.</exception>
    public async ValueTask<T> RunAsync<T>(
        Func<TimeSpan, ValueTask<T>> ask, bool isEndless, Action<DaybookException>? failed, CancellationToken cancellationToken)
    {
        var attempts = new Attempts(limit, isEndless, time);
        while (true)
        {
            try
            {
                return await ask(attempts.Left).ConfigureAwait(false);
            }
            catch (DaybookException e) when (attempts.Handles(e))
            {
                attempts.Failed(e);
                failed?.Invoke(e);
            }
            await scheduler.DelayAsync(attempts.Pause, scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>The attempts of one request: whether another follows, when, and how long it may take.</summary>
/// <param name="limit">The time for all attempts, or for each if they are endless.</param>
/// <param name="isEndless">Whether only the caller ends them.</param>
/// <param name="time">Measures them.</param>
internal struct Attempts(TimeSpan limit, bool isEndless, TimeProvider time)
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(250));

    private readonly TimeSpan _limit = limit;
    private readonly long _start = time.GetTimestamp();
    private InDoubtException? _doubt;
    private int _failed;

    /// <summary>How long the next attempt may take.</summary>
    public TimeSpan Left { get; private set; } = limit;

    /// <summary>The pause before it.</summary>
    public readonly TimeSpan Pause => s_backoff.After(_failed);

    /// <summary>Whether an error goes to <see cref="Failed"/> instead of the caller.</summary>
    public readonly bool Handles(DaybookException error) => _doubt is not null || IsRetryable(error);

    /// <exception cref="DaybookException">No attempt follows.</exception>
    public void Failed(DaybookException error)
    {
        (_doubt, _failed) = (error as InDoubtException ?? _doubt, _failed + 1);
        var before = Left;
        Left = isEndless ? _limit : _limit - time.GetElapsedTime(_start) - Pause;
        var needed = WasShed(error, before - Left) ? before - Left : TimeSpan.Zero; // the next attempt would wait as long
        if (Left <= needed || !IsRetryable(error)) // what the last attempt did not write, an earlier one may have
            throw _doubt ?? error;
    }

    private readonly bool WasShed(DaybookException error, TimeSpan took) => error.Code == ErrorCode.Overloaded
        || (error is { Code: ErrorCode.Unavailable } and not InDoubtException && took >= _limit * CommandDeadlines.UndecidedShare);

    private static bool IsRetryable(DaybookException failure) =>
        failure is InDoubtException || (failure.IsTransient && !MemberGuard.IsRefusal(failure));
}
