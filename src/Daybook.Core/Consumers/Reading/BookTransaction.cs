using Daybook.Core.Consumers;

namespace Daybook;

/// <summary>The events that one command committed together, even if they are in different aggregates or partitions.</summary>
public sealed class BookTransaction
{
    private readonly MergedRun _run;
    private readonly int _index;

    internal BookTransaction(MergedRun run, int index, IReadOnlyList<TransactionEvent> events) =>
        (_run, _index, Events) = (run, index, events);

    /// <summary>The id of the command that produced this transaction's events.</summary>
    public CommandId CommandId => Events[0].Recorded.Metadata.CommandId;

    /// <summary>
    /// The transaction's events that match the reader's event filter; never empty. Events of the same stream are in order.
    /// </summary>
    public IReadOnlyList<TransactionEvent> Events { get; }

    /// <summary>
    /// Whether all events that the command wrote are known to be still stored. False if some may have been deleted, for example by a
    /// retention policy.
    /// </summary>
    public bool IsComplete => !_run.Units[_index].LacksEvents;

    /// <summary>
    /// The position from which to continue reading after this transaction. To process each transaction exactly once, save this position in
    /// the same database transaction as your own changes.
    /// </summary>
    public TransactionPosition Checkpoint => field ??= _run.PositionAfter(_index);
}

/// <summary>One of the events that a command committed together, as listed in a <see cref="BookTransaction"/>.</summary>
public sealed class TransactionEvent
{
    private readonly Func<RecordedEvent, object> _decode;

    internal TransactionEvent(RecordedEvent recorded, Func<RecordedEvent, object> decode) => (Recorded, _decode) = (recorded, decode);

    /// <summary>
    /// The event in its stored form, with its stream, version and metadata. Call <c>Deserialize</c> to get the event object.
    /// </summary>
    /// <remarks>
    /// Its position is the record that stores it. In a partition other than the coordinator's, that is earlier than the position that other
    /// readers report.
    /// </remarks>
    public RecordedEvent Recorded { get; }

    /// <inheritdoc cref="BookEvent.Deserialize"/>
    public object Deserialize() => _decode(Recorded);
}
