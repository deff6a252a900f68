using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>Finds a parked event for a replay: in its dead letter, or else in the journal.</summary>
internal static class ParkedSearch
{
    /// <exception cref="InvalidOperationException">The journal does not have it.</exception>
    public static async ValueTask<BookEvent> FindAsync(
        SubscriptionContext context, BookPosition start, ParkedRecord parked, bool mayHaveLetter, CancellationToken cancellationToken)
    {
        var partition = new PartitionId(parked.Partition);
        var (stream, version) = (new StreamId(parked.Stream), new StreamVersion(parked.Version));
        var from = start.With(partition, new ReadPlace(new JournalOffset(parked.Offset)));
        // Its types may have changed. A notice is selected by its type, and a filter can only gain those.
        var types = EngineEvents.IsPartitionStream(stream) ? context.Filter.Types : null;
        var filter = context.Filter with { Partition = partition, Types = types, IncludesEngineEvents = true };
        if (mayHaveLetter && await context.Parked.ReadCopyAsync(stream, version, cancellationToken).ConfigureAwait(false) is { } copy)
            return await context.Reader.PresentAsync(copy.Recorded, from, filter, cancellationToken).ConfigureAwait(false);
        return await context.Reader.ReadBatchesAsync(from, filter, context.Reader.NewSession(), cancellationToken)
            .SelectMany(batch => batch.Events)
            .FirstAsync(next => next.Recorded.Version == version && context.Scope.Stored(next.Recorded.Stream) == stream, cancellationToken)
            .ConfigureAwait(false);
    }
}
