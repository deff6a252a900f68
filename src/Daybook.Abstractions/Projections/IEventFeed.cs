namespace Daybook.Projections;

/// <summary>Supplies projections with one partition's committed events, in order, as they become durable.</summary>
public interface IEventFeed
{
    /// <summary>The partition.</summary>
    PartitionId Partition { get; }

    /// <summary>
    /// The fencing token of the process that supplies this feed: a number that increases whenever the partition gets a new owner.
    /// </summary>
    Epoch Epoch { get; }

    /// <summary>The current end of the feed: the offset after the last durable record.</summary>
    JournalOffset Head { get; }

    /// <summary>
    /// The length of the partition's event log, in records, at the moment when the process that now owns the partition took it over.
    /// </summary>
    /// <remarks>
    /// The default implementation returns <see cref="Head"/>, the log's current end. The records that this owner has written start at this
    /// offset.
    /// </remarks>
    JournalOffset TakenOverAt => Head;

    /// <summary>Reads the next batch of events, waiting if there are no new records.</summary>
    /// <param name="from">The offset of the first record wanted.</param>
    /// <param name="maxRecords">The approximate maximum number of records and of events. At least one ledger entry is returned.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> when <paramref name="from"/> is no longer kept;
    /// <see cref="ErrorCode.NotOwner"/> when the partition has lost its owner here.</exception>
    ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default);
}

/// <summary>A batch of consecutive records from an event feed.</summary>
/// <param name="First">The offset at which the batch starts, as requested by the reader.</param>
/// <param name="Next">The offset to ask for next.</param>
/// <param name="Events">
/// The batch's events: those committed from offset <paramref name="First"/> (inclusive) to <paramref name="Next"/> (exclusive).
/// </param>
public sealed record FeedBatch(JournalOffset First, JournalOffset Next, IReadOnlyList<RecordedEvent> Events)
{
    /// <summary>The events, and between them the copies that readers of a category need; null when there is no such copy.</summary>
    internal IReadOnlyList<RecordedEvent>? WithCopies { get; init; }

    /// <summary>The bytes of the journal that the events keep in memory; 0 if that is not known.</summary>
    internal long StoredBytes { get; init; }

    /// <summary>Whether the records had further events, which have expired.</summary>
    internal bool LacksEvents { get; init; }

    /// <summary>Whether a record commits a transaction whose events were truncated.</summary>
    internal bool HasCutCommit { get; init; }
}
