using Daybook.Scheduling;

namespace Daybook.Orleans.Storage;

/// <summary>Waits after a failure that may pass.</summary>
/// <returns>False to give up.</returns>
internal delegate Task<bool> RetryPause(DaybookException failure);

/// <summary>The book as the providers for grains use it. It continues where it was called, so a grain stays on its own scheduler.</summary>
internal sealed class GrainBook(IDaybook book, GrainStreamOptions options, DaybookOptions limits, Scheduler scheduler, TimeProvider time)
{
    private const int AttemptsInDoubt = 3;
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(250));

    public IDaybook Book => book;

    public GrainStreamOptions Options => options;

    public DaybookOptions Limits => limits;

    public Scheduler Scheduler => scheduler;

    public TimeProvider Time => time;

    public required IBookHost Host { private get; init; }

    public async ValueTask<BookCatalog> CatalogAsync(CancellationToken cancellationToken) =>
        (await CommandGateway.OfAsync(Host, cancellationToken)).Catalog;

    /// <summary>Retries for <see cref="DaybookOptions.RequestTimeout"/>, and a few times at least while an outcome is unknown. So a call
    /// that a starting silo waits for ends even if no partition can start before it.</summary>
    public RetryPause Briefly()
    {
        var (start, failures) = (time.GetTimestamp(), 0);
        return async failure =>
        {
            var isOwed = ++failures < AttemptsInDoubt && failure is InDoubtException;
            if (!isOwed && time.GetElapsedTime(start) >= limits.RequestTimeout)
                return false;
            await scheduler.DelayAsync(s_backoff.After(failures), time);
            return true;
        };
    }

    /// <summary>Appends, and resends under the same command id until the outcome is known.</summary>
    /// <returns>Accepted or a conflict.</returns>
    /// <exception cref="InDoubtException">The outcome is still unknown.</exception>
    /// <exception cref="DaybookException">Nothing was written.</exception>
    public Task<Outcome> AppendAsync(GrainId grain, StreamId stream, ExpectedVersion expected, EventData[] events, RetryPause pause)
    {
        var (id, headers) = (new CommandId(scheduler.NewId()), GrainStreams.OptionsFor(grain, stream));
        return RetryAsync(
            async () => await book.Streams.AppendAsync(stream, expected, events, id, headers) switch
            {
                Outcome.InDoubt doubt => throw new InDoubtException(ErrorCode.Unavailable,
                    $"It is not known whether the write to '{stream}' took effect: {doubt.Cause}"),
                var known => known,
            },
            pause);
    }

    /// <summary>Repeats what is safe to repeat. A doubt outweighs later errors, which say nothing about the earlier attempt.</summary>
    public static async Task<T> RetryAsync<T>(Func<ValueTask<T>> attempt, RetryPause pause)
    {
        for (InDoubtException? doubt = null; ;)
        {
            try
            {
                return await attempt();
            }
            catch (DaybookException e)
            {
                doubt = e as InDoubtException ?? doubt;
                if (MayPass(e) && await pause(e))
                    continue;
                if (doubt is not null)
                    throw doubt;
                throw;
            }
        }
    }

    public static bool MayPass(DaybookException e) => e is InDoubtException || e.IsTransient || e.Code == ErrorCode.StoreFailed;
}
