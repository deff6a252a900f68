using Daybook.Core.Common;
using Daybook.Core.Model;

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
        var decoder = new RecordDecoder(body);
        switch (kind == RecordKind.Removed ? (RecordKind)decoder.ReadByte() : kind)
        {
            case RecordKind.Decision:
                (Transaction, Step) = (decoder.ReadTransaction(), TransactionStep.Decided);
                Participants = Participants.Read(ref decoder);
                goto case RecordKind.Events;
            case RecordKind.Events:
                var events = EventsRecord.Read(ref decoder);
                Command = events.Command;
                ResultVersion = events.ResultVersion;
                Groups = events.Groups;
                break;
            case RecordKind.Rejected or RecordKind.Conflict:
                Command = RecordedCommand.Read(ref decoder);
                break;
            case RecordKind.Prepared:
                (Transaction, Step) = (decoder.ReadTransaction(), TransactionStep.Prepared);
                Command = RecordedCommand.Read(ref decoder);
                Groups = EventGroups.Read(ref decoder);
                break;
            case RecordKind.Resolved:
                Transaction = decoder.ReadTransaction();
                Step = decoder.ReadByte() == 1 ? TransactionStep.Committed : TransactionStep.Aborted;
                PreparedAt = decoder.ReadLocation();
                break;
            case RecordKind.End:
                (Transaction, Step) = (decoder.ReadTransaction(), TransactionStep.Ended);
                break;
        }
    }

    /// <summary>With <see cref="Body"/>, what an <see cref="IRecordEditor"/> copies.</summary>
    public RecordKind Kind => _kind;

    public ReadOnlySpan<byte> Body => _body;

    public bool IsRejected => _kind == RecordKind.Rejected;

    /// <summary>The command's header; only if <see cref="Time"/> is not null.</summary>
    public RecordedCommand Command { get; }

    /// <summary>The command's <see cref="RecordedCommand.Stamp"/>; null for a record without a command.</summary>
    public DateTimeOffset? Time => Command.Bytes.IsEmpty ? null : Command.Stamp;

    /// <summary>The events that are stored in the record, by stream. Readers see them here if the record <see cref="IsAccepted"/>;
    /// prepared events appear at the record that commits them.</summary>
    public EventGroups Groups { get; }

    /// <summary>Whether the record accepts its command.</summary>
    public bool IsAccepted => _kind is RecordKind.Events or RecordKind.Decision;

    /// <summary>Whether the record holds the outcome of its command, which a retry is answered with.</summary>
    public bool HasOutcome => IsAccepted || IsFailure;

    /// <summary>Whether the record holds a rejection or a conflict.</summary>
    public bool IsFailure => _kind is RecordKind.Rejected or RecordKind.Conflict;

    public bool IsConflict => _kind == RecordKind.Conflict;

    /// <summary>The version that an accepted command reports to its client.</summary>
    public long ResultVersion { get; }

    public TransactionStep Step { get; }

    /// <summary>The transaction that <see cref="Step"/> belongs to; the first, if the record ends several.</summary>
    public TransactionId Transaction { get; }

    /// <summary>All transactions that the record ends; none in other steps than <see cref="TransactionStep.Ended"/>.</summary>
    public EndedTransactions Ended => new(_kind == RecordKind.End ? _body : default);

    /// <summary>The other partitions that got events; known in the step <see cref="TransactionStep.Decided"/>.</summary>
    public Participants Participants { get; }

    /// <summary>The prepared record that this one commits or aborts.</summary>
    public Location PreparedAt { get; }

    /// <summary>Whether it belonged to a deleted tenant. It then has no events and no outcome, but keeps its time and its step.</summary>
    public bool IsRemoved => _kind == RecordKind.Removed;

    /// <summary>Whether the record puts its command's id into the command window.</summary>
    public bool HasCommandId => HasOutcome || (IsRemoved && Step != TransactionStep.Prepared && !Command.Bytes.IsEmpty);

    /// <summary>Whether it stores, commits or aborts events, and so takes part in the book's order.</summary>
    public bool IsOrdered => Groups.Left > 0 || Step is not (TransactionStep.None or TransactionStep.Ended);

    public bool IsSnapshot => _kind == RecordKind.Snapshot;

    /// <summary>The snapshot; only if <see cref="IsSnapshot"/>.</summary>
    public SnapshotRecord Snapshot => SnapshotRecord.Read(_body);

    /// <summary>Whether it is the claim of a command id. It then has no <see cref="Command"/>, although the window remembers it.</summary>
    public bool IsClaim => _kind == RecordKind.Claim;

    /// <summary>The claim; only if <see cref="IsClaim"/>.</summary>
    public ClaimRecord Claim => new(_body);

    /// <summary>For the commit of a <see cref="PreparedTransaction.IsFollower">follower</see>, the previous record of the stream of each
    /// prepared group. Empty for other commits, whose groups have it.</summary>
    public Location[] Previous()
    {
        var decoder = new RecordDecoder(_body);
        _ = (decoder.ReadTransaction(), decoder.ReadByte(), decoder.ReadLocation());
        if (decoder.AtEnd)
            return [];
        var previous = new List<Location>();
        while (!decoder.AtEnd)
            previous.Add(decoder.ReadLocation());
        return [.. previous];
    }

    /// <summary>The command's outcome.</summary>
    /// <param name="position">The record's position.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the record has none.
    /// <see cref="ErrorCode.TenantDeleted"/>: it was removed.</exception>
    public Outcome Outcome(Position position)
    {
        if (IsAccepted)
            return new Outcome.Accepted(Command.Id, position, new StreamVersion(ResultVersion)) { Result = Command.Result() };
        var decoder = new RecordDecoder(_body);
        decoder.Skip(Command.Bytes.Length);
        return _kind switch
        {
            RecordKind.Rejected =>
                new Outcome.Rejected(Command.Id, decoder.ReadText(), decoder.ReadByte() == 1 ? decoder.ReadText() : null),
            RecordKind.Conflict => new Outcome.Conflict(Command.Id, decoder.ReadStream(), new StreamVersion(decoder.ReadVarint())),
            RecordKind.Removed => throw ClosedTenants.Deleted(),
            _ => throw new DaybookException(ErrorCode.Corrupted, $"The record at {position} is of kind {_kind} and holds no outcome."),
        };
    }

    /// <summary>For readers that must understand every record, because they rebuild a partition from them.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/> or <see cref="ErrorCode.Corrupted"/>.</exception>
    public void ThrowIfUnknown(LedgerId ledger)
    {
        if (!HasOutcome && Step == TransactionStep.None && !IsSnapshot && !IsRemoved && !IsClaim)
            throw Unknown(ledger);
    }

    private DaybookException Unknown(LedgerId ledger) => _kind == RecordKind.Staged
        ? new(ErrorCode.NewerFormat,
            $"Transaction {new RecordDecoder(_body).ReadTransaction()} in ledger {ledger} was staged for a single-round commit, which " +
            "this version does not support.")
        : new(ErrorCode.Corrupted, $"A journal record of unknown kind {(int)_kind} was found in ledger {ledger}.");
}
