using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// What a journal record means, whatever its kind. Replay, feeds, stream readers, cuts, retention and re-partitioning all read records
/// through this type, so a new kind is described here once. It points into the entry and allocates nothing.
/// </summary>
internal readonly ref struct JournalRecord
{
    private readonly RecordKind _kind;
    private readonly ReadOnlySpan<byte> _body;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public JournalRecord(RecordKind kind, ReadOnlySpan<byte> body)
    {
        _kind = kind;
        _body = body;
        switch (kind)
        {
            case RecordKind.Events:
                var events = EventsRecord.Read(body);
                Command = events.Command;
                Groups = events.Groups;
                ResultVersion = events.ResultVersion;
                break;
            case RecordKind.Rejected:
                Command = RejectedRecord.Read(body).Command;
                break;
            case RecordKind.Conflict:
                Command = ConflictRecord.Read(body).Command;
                break;
            case RecordKind.Prepared:
                var prepared = PreparedRecord.Read(body);
                Command = prepared.Command;
                Groups = prepared.Groups;
                (Transaction, Step) = (prepared.Transaction, TransactionStep.Prepared);
                break;
            case RecordKind.Decision:
                var decision = DecisionRecord.Read(body);
                Command = decision.Own.Command;
                Groups = decision.Own.Groups;
                ResultVersion = decision.Own.ResultVersion;
                Participants = decision.Participants;
                (Transaction, Step) = (decision.Transaction, TransactionStep.Decided);
                break;
            case RecordKind.Resolved:
                (Transaction, var committed, PreparedAt) = ResolvedRecord.Read(body);
                Step = committed ? TransactionStep.Committed : TransactionStep.Aborted;
                break;
            case RecordKind.End:
                (Transaction, Step) = (EndRecord.Read(body).Transaction, TransactionStep.Ended);
                break;
        }
    }

    /// <summary>The command's header; only if <see cref="Time"/> is not null.</summary>
    public RecordedCommand Command { get; }

    /// <summary>When the command was decided; null for a record without a command.</summary>
    public DateTimeOffset? Time => Command.Bytes.IsEmpty ? null : Command.Time;

    /// <summary>The events that are stored in the record, by stream. Readers see them here if the record <see cref="IsAccepted"/>;
    /// prepared events appear at the record that commits them.</summary>
    public EventGroups Groups { get; }

    /// <summary>Whether the record accepts its command.</summary>
    public bool IsAccepted => _kind is RecordKind.Events or RecordKind.Decision;

    /// <summary>Whether the record holds the outcome of its command, which a retry is answered with.</summary>
    public bool HasOutcome => IsAccepted || _kind is RecordKind.Rejected or RecordKind.Conflict;

    /// <summary>The version that an accepted command reports to its client.</summary>
    public long ResultVersion { get; }

    public TransactionStep Step { get; }

    /// <summary>The transaction that <see cref="Step"/> belongs to.</summary>
    public TransactionId Transaction { get; }

    /// <summary>The other partitions that got events; known in the step <see cref="TransactionStep.Decided"/>.</summary>
    public Participants Participants { get; }

    /// <summary>The prepared record that this one commits or aborts.</summary>
    public Location PreparedAt { get; }

    public bool IsSnapshot => _kind == RecordKind.Snapshot;

    /// <summary>The snapshot; only if <see cref="IsSnapshot"/>.</summary>
    public SnapshotRecord Snapshot => SnapshotRecord.Read(_body);

    /// <summary>The command's outcome.</summary>
    /// <param name="position">The record's position.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the record has none.</exception>
    public Outcome Outcome(Position position) => _kind switch
    {
        _ when IsAccepted => new Outcome.Accepted(Command.Id, position, new StreamVersion(ResultVersion)) { Result = Command.Result() },
        RecordKind.Rejected => RejectedRecord.Read(_body).Outcome(),
        RecordKind.Conflict => ConflictRecord.Read(_body).Outcome(),
        _ => throw new DaybookException(ErrorCode.Corrupted, $"The record at {position} is of kind {_kind} and holds no outcome."),
    };

    /// <summary>For readers that must understand every record, because they rebuild a partition from them.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/> or <see cref="ErrorCode.Corrupted"/>.</exception>
    public void ThrowIfUnknown(LedgerId ledger)
    {
        if (!HasOutcome && Step == TransactionStep.None && !IsSnapshot)
            throw Unknown(ledger);
    }

    private DaybookException Unknown(LedgerId ledger) => _kind == RecordKind.Staged
        ? new(ErrorCode.NewerFormat,
            $"Transaction {new RecordDecoder(_body).ReadTransaction()} in ledger {ledger} was staged for a commit in one round, " +
            "which this version does not know.")
        : new(ErrorCode.Corrupted, $"A journal record of the unknown kind {(int)_kind} stands in ledger {ledger}.");
}
