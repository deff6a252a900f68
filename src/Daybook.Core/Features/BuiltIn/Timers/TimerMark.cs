using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Shows that a partition has run timers: any <see cref="TimersEnded"/> in its own stream. The first has no timers, since it
/// must be there before one is set.</summary>
internal static class TimerMark
{
    /// <summary>The stream also has an event for each erasure of personal data, and a second mark does no harm.</summary>
    private const int MostSearched = 64;

    /// <summary>Records the mark, unless it may be among the latest events of the partition's own stream.</summary>
    public static async Task SetAsync(IReactingBook book, PartitionId partition, CancellationToken cancellationToken)
    {
        book.Ambient.LeaveAll();
        var events = book.Streams.ReadAsync(book.OwnStreamIn(partition), null, ReadDirection.Backwards, cancellationToken);
        if (await IsInAsync(events.Take(MostSearched), cancellationToken).ConfigureAwait(false) != false)
            return;
        var id = new CommandId(NameBasedId.Of("daybook.timers.started", partition.ToString()));
        await book.RecordAsync(partition, new TimersEnded([]), id, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="events">The own stream of a partition, newest first.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Null when the mark is not among the events that are kept, and others were truncated.</returns>
    public static async Task<bool?> IsInAsync(IAsyncEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        try
        {
            return await events.AnyAsync(recorded => recorded.Type == EngineEvents.Ended, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
