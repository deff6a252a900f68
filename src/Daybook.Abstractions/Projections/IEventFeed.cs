namespace Daybook.Projections;

/// <summary>Supplies projections with one partition's committed events, in order, as they become durable.</summary>
public interface IEventFeed
{
    /// <summary>The partition of the book whose events are read.</summary>
    PartitionId Partition { get; }

    /// <summary>
    /// A number that increases each time the partition gets a new owner process. Read model stores use it to reject writes from a previous
    /// owner.
    /// </summary>
    /// <remarks>This is the number of the process that supplies the events.</remarks>
    Epoch Epoch { get; }

    /// <summary>The current end of the partition's event log: the position just after everything that is durably stored.</summary>
    JournalOffset Head { get; }

    /// <summary>The position at which the partition's event log ended when the current owner process took the partition over.</summary>
    /// <remarks>
    /// The default implementation returns <see cref="Head"/>, the log's current end. The records that this owner has written start at this
    /// offset.
    /// </remarks>
    JournalOffset TakenOverAt => Head;

    /// <summary>
    /// Reads a batch of the partition's events, starting at the given position. At the end of the event log, it waits until more is
    /// written.
    /// </summary>
    /// <param name="from">The offset of the first record wanted.</param>
    /// <param name="maxRecords">The approximate maximum number of records and of events. At least one ledger entry is returned.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> when <paramref name="from"/> is no longer kept;
    /// <see cref="ErrorCode.NotOwner"/> when the partition has lost its owner here.</exception>
    ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default);
}

/// <summary>A batch of consecutive events read from one partition of a book, with the position at which to continue reading.</summary>
/// <param name="First">The position in the partition's event log at which this batch starts, as requested by the reader.</param>
/// <param name="Next">
/// The position in the partition's event log just after this batch. Pass it to <c>ReadAsync</c> to read the next batch.
/// </param>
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

    /// <summary>The streams of the events that have expired; null for none.</summary>
    internal IReadOnlyCollection<StreamId>? ExpiredStreams { get; init; }

    /// <summary>Whether a record commits a transaction whose events were truncated.</summary>
    internal bool HasCutCommit { get; init; }
}
