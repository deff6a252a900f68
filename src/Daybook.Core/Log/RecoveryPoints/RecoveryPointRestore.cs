namespace Daybook.Core.Log;

/// <summary>Reads a recovery point's entries back into a state.</summary>
internal sealed class RecoveryPointRestore(PartitionState state)
{
    /// <summary>True once the last record was seen; before that the recovery point is not whole.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Reads a whole recovery point.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is damaged or incomplete.</exception>
    public async ValueTask<PartitionState> ReadAsync(JournalReader journal, LedgerId ledger, CancellationToken cancellationToken)
    {
        var reader = await journal.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (reader.LastAddConfirmed >= new EntryId(0))
        {
            await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            {
                EntryFrame.Open(entry.Data.Span, ledger, entry.Id);
                Apply(entry.Data.Span);
            }
        }
        return IsComplete ? state : throw new DaybookException(ErrorCode.Corrupted, $"The recovery point in ledger {ledger} is not whole.");
    }

    public void Apply(ReadOnlySpan<byte> entry)
    {
        state.NoteFormat(entry[1]);
        var cursor = new RecordCursor(entry);
        while (cursor.MoveNext())
            Apply(cursor.Kind, cursor.Body);
    }

    private void Apply(RecordKind kind, ReadOnlySpan<byte> body)
    {
        switch (kind)
        {
            case RecordKind.RecoveryCommands:
                foreach (var (id, at) in RecoveryCommandsRecord.Read(body))
                    state.Commands.Add(new CommandId(id), at);
                break;
            case RecordKind.RecoveryPrepared:
                var prepared = RecoveryPreparedRecord.Read(body);
                state.Prepared[prepared.Transaction] = new PreparedTransaction(prepared.Transaction, prepared.At,
                    [.. prepared.Writes.Select(write => StreamWrite.Recorded(write.Stream, write.LastVersion))]);
                break;
            case RecordKind.RecoveryDecided:
                var decided = RecoveryDecidedRecord.Read(body);
                state.Decided[decided.Transaction] = decided.Participants;
                break;
            case RecordKind.RecoveryStreams:
                ApplyStreams(RecoveryStreamsRecord.Read(body));
                break;
            case RecordKind.RecoveryEnd:
                RecoveryEndRecord.Read(body);
                IsComplete = true;
                break;
            default:
                throw new DaybookException(ErrorCode.Corrupted, $"A record of the unknown kind {(int)kind} stands in a recovery point.");
        }
    }

    private void ApplyStreams(RecoveryStreamsRecord streams)
    {
        while (streams.MoveNext())
        {
            var head = state.Streams.GetOrAdd(streams.Name);
            (head.Version, head.Last, head.SnapshotVersion, head.Snapshot) = streams.Places;
        }
    }
}
