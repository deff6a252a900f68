using Daybook.Scheduling;

namespace Daybook.Orleans.Storage;

/// <summary>Waits after a failure that may pass.</summary>
/// <returns>False to give up.</returns>
internal delegate Task<bool> RetryPause(DaybookException failure);

/// <summary>The outcome of an append.</summary>
/// <param name="IsWritten">False for a conflict.</param>
/// <param name="Id">Its command.</param>
/// <param name="Version">The version of its last event; for a conflict, that of the stream.</param>
internal readonly record struct Appended(bool IsWritten, CommandId Id, StreamVersion Version);

/// <summary>The book as the providers for grains use it. It continues where it was called, so a grain stays on its own scheduler.</summary>
internal sealed class GrainBook(IDaybook book, GrainStreamOptions options, DaybookOptions limits, Scheduler scheduler, TimeProvider time)
{
    private const int AttemptsInDoubt = 3;
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(250));

    /// <summary>Grains belong to no tenant.</summary>
    public IDaybook Book => CommandGateway.WithoutTenant(book, Host);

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

    /// <summary>Appends after a version, or after any for null, and resends under the same command id until the outcome is known.</summary>
    /// <exception cref="InDoubtException">The outcome is still unknown.</exception>
    /// <exception cref="DaybookException">Nothing was written.</exception>
    public async Task<Appended> AppendAsync(GrainId grain, StreamId stream, long? after, EventData[] events, RetryPause pause)
    {
        var (id, headers, sent) = (new CommandId(scheduler.NewId()), GrainStreams.OptionsFor(grain, stream), 0);
        var expected = after is null ? ExpectedVersion.Any : ExpectedVersion.Exactly(new StreamVersion(after.Value));
        var outcome = await RetryAsync(
            async () =>
            {
                sent++;
                var answer = await Book.Streams.AppendAsync(stream, expected, events, id, headers);
                return answer is Outcome.InDoubt doubt ? throw InDoubt(stream, $"{doubt.Cause}") : answer;
            },
            pause);
        if (outcome is Outcome.Accepted accepted)
            return new Appended(IsWritten: true, id, accepted.Version);

        // A partition that has forgotten the command takes its resend for a new one, which conflicts with the command's own events.
        var actual = ((Outcome.Conflict)outcome).Actual;
        return after is { } head && actual.Value > head && await CommandAtAsync(stream, head + 1, sent > 1, pause) == id
            ? new Appended(IsWritten: true, id, new StreamVersion(head + events.Length))
            : new Appended(IsWritten: false, id, actual);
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

    private static InDoubtException InDoubt(StreamId stream, string cause) =>
        new(ErrorCode.Unavailable, $"It is not known whether the write to '{stream}' took effect: {cause}");

    private async Task<CommandId?> CommandAtAsync(StreamId stream, long version, bool wasResent, RetryPause pause)
    {
        try
        {
            var found = await RetryAsync(() => Book.Streams.ReadAsync(stream, new StreamVersion(version)).FirstOrDefaultAsync(), pause);
            return found?.Metadata.CommandId;
        }
        catch (DaybookException e)
        {
            return e.Code == ErrorCode.Truncated && !wasResent ? null : throw InDoubt(stream, e.Message);
        }
    }
}
