using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Shows that a partition has run timers: any <see cref="TimersEnded"/> in its own stream. The first has no timers, since it
/// must be there before one is set.</summary>
internal static class TimerMark
{
    /// <summary>Records the mark, unless the partition may have it.</summary>
    public static async Task SetAsync(IReactingBook book, PartitionId partition, CancellationToken cancellationToken)
    {
        var events = book.Streams.ReadAsync(book.OwnStreamIn(partition), null, ReadDirection.Backwards, cancellationToken);
        if (await IsInAsync(events, cancellationToken).ConfigureAwait(false) != false)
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
