using Daybook.Core.Consumers;

namespace Daybook;

/// <summary>The events of one command, from all partitions.</summary>
public sealed class BookTransaction
{
    private readonly MergedRun _run;
    private readonly int _index;

    internal BookTransaction(MergedRun run, int index, IReadOnlyList<TransactionEvent> events) =>
        (_run, _index, Events) = (run, index, events);

    /// <summary>The id of the command.</summary>
    public CommandId CommandId => Events[0].Recorded.Metadata.CommandId;

    /// <summary>
    /// The transaction's events that match the reader's event filter; never empty. Events of the same stream are in order.
    /// </summary>
    public IReadOnlyList<TransactionEvent> Events { get; }

    /// <summary>Whether all of the command's events are known to be available. False if some may have expired or been truncated.</summary>
    public bool IsComplete => !_run.Units[_index].LacksEvents;

    /// <summary>
    /// The position to resume from after this transaction. Store it atomically with the transaction's effects to process each one exactly
    /// once.
    /// </summary>
    public TransactionPosition Checkpoint => field ??= _run.PositionAfter(_index);
}

/// <summary>An event of a <see cref="BookTransaction"/>.</summary>
public sealed class TransactionEvent
{
    private readonly Func<RecordedEvent, object> _decode;

    internal TransactionEvent(RecordedEvent recorded, Func<RecordedEvent, object> decode) => (Recorded, _decode) = (recorded, decode);

    /// <summary>The event as stored.</summary>
    /// <remarks>
    /// Its position is the record that stores it. In a partition other than the coordinator's, that is earlier than the position that other
    /// readers report.
    /// </remarks>
    public RecordedEvent Recorded { get; }

    /// <inheritdoc cref="BookEvent.Deserialize"/>
    public object Deserialize() => _decode(Recorded);
}
