using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Asks again while a partition has no owner, moves, is overloaded or does not answer, for a limited time. What is asked must be safe to
/// ask twice, as a command is under its id.
/// </summary>
/// <param name="limit">How long.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class Retries(TimeSpan limit, Scheduler scheduler, TimeProvider time)
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(250));

    /// <summary>Asks until there is a response.</summary>
    /// <param name="ask">One attempt, given how long it may take.</param>
    /// <param name="isEndless">True for a request that is answered when something has happened: only its caller ends the wait.</param>
    /// <param name="cancellationToken">Ends the pauses.</param>
    /// <exception cref="DaybookException">The last failure. An <see cref="InDoubtException"/> when an attempt may have had its
    /// effect.</exception>
    public ValueTask<T> RunAsync<T>(Func<TimeSpan, ValueTask<T>> ask, bool isEndless, CancellationToken cancellationToken) =>
        RunAsync(ask, false, static (_, answer) => answer, TimeSpan.Zero, isEndless, cancellationToken);

    /// <summary>The same for answers that are read first; one that cannot be read, or is an error, ends the attempt. The time
    /// that the caller has already spent counts toward the limit.</summary>
    public async ValueTask<T> RunAsync<TRequest, TResponse, T>(Func<TimeSpan, ValueTask<TResponse>> ask, TRequest request,
        Func<TRequest, TResponse, T> read, TimeSpan spent, bool isEndless, CancellationToken cancellationToken)
    {
        var (start, left, doubt) = (time.GetTimestamp(), limit - spent, default(InDoubtException));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return read(request, await ask(left).ConfigureAwait(false));
            }
            catch (DaybookException e) when (doubt is not null || IsRetryable(e))
            {
                doubt = e as InDoubtException ?? doubt;
                var before = left;
                left = isEndless ? limit : limit - spent - time.GetElapsedTime(start) - s_backoff.After(attempt);
                var needed = e.Code == ErrorCode.Overloaded ? before - left : TimeSpan.Zero; // the next attempt would wait as long
                if (left <= needed || !IsRetryable(e)) // what the last attempt did not write, an earlier one may have
                    throw doubt ?? e;
            }
            await scheduler.DelayAsync(s_backoff.After(attempt), time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsRetryable(DaybookException failure) => failure is InDoubtException || failure.IsTransient;
}
