using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Reads the entries that <see cref="RecoveryPointCapture"/> wrote back into a state.</summary>
internal sealed class RecoveryPointRestore(PartitionState state)
{
    private const int LeastCommandBytes = 17;
    private const int LeastWriteBytes = 2;

    /// <summary>True once the last record was seen; before that the recovery point is not whole.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether to ignore the streams, because the <see cref="HeadIndex"/> has them as they were later.</summary>
    public bool SkipsStreams { get; init; }

    /// <summary>Is awaited between two entries while the heads are due for a flush.</summary>
    public Func<CancellationToken, ValueTask>? Relieve { get; init; }

    /// <inheritdoc cref="RecoveryPoint.Heads"/>
    public JournalOffset? Heads { get; private set; }

    /// <summary>Reads a whole recovery point, and reports damage to the journal's owner.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it is damaged or incomplete.</exception>
    public async ValueTask<PartitionState> ReadAsync(JournalReader journal, LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadEntriesAsync(journal, ledger, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (DerivedLedgers.IsLoss(e))
        {
            await journal.ReportDamageAsync(ledger, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<PartitionState> ReadEntriesAsync(JournalReader journal, LedgerId ledger, CancellationToken cancellationToken)
    {
        var reader = await journal.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        if (reader.LastAddConfirmed >= new EntryId(0))
        {
            await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            {
                EntryFrame.Open(entry.Data.Span, ledger, entry.Id);
                Apply(entry.Data.Span);
                journal.EntryRead?.Invoke();
                if (Relieve is not null && state.Streams.Changes.IsDue)
                    await Relieve(cancellationToken).ConfigureAwait(false);
            }
        }
        return IsComplete ? state : throw new DaybookException(ErrorCode.Corrupted,
            $"The recovery point in ledger {ledger} is incomplete.");
    }

    public void Apply(ReadOnlySpan<byte> entry)
    {
        state.NoteFeatures(EntryFormat.Of(entry).Features);
        var cursor = new RecordCursor(entry);
        while (cursor.MoveNext())
            Apply(cursor.Kind, cursor.Body);
    }

    public void Apply(RecordKind kind, ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        switch (kind)
        {
            case RecordKind.RecoveryCommands:
                ReadCommands(decoder);
                break;
            case RecordKind.RecoveryPackedCommands:
                PackedCommands.Read(decoder, state.Commands);
                break;
            case RecordKind.RecoveryPrepared:
                ReadPrepared(decoder);
                break;
            case RecordKind.RecoveryDecided:
                state.Decided[decoder.ReadTransaction()] = Participants.Read(ref decoder).ToArray();
                break;
            case RecordKind.RecoveryStreams:
                ReadStreams(decoder);
                break;
            case RecordKind.RecoveryEnd:
                decoder.ReadCount(); // of the streams
                (IsComplete, Heads) = (true, decoder.AtEnd ? null : new JournalOffset(decoder.ReadVarint()));
                break;
            default:
                throw new DaybookException(ErrorCode.Corrupted, $"A record of unknown kind {(int)kind} was found in a recovery point.");
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void ReadCommands(RecordDecoder decoder)
    {
        for (var left = decoder.ReadCountOf(LeastCommandBytes); left > 0; left--)
            state.Commands.Add(new CommandId(decoder.ReadGuid()), decoder.ReadLocation());
    }

    private void ReadPrepared(RecordDecoder decoder)
    {
        var (transaction, at) = (decoder.ReadTransaction(), decoder.ReadLocation());
        var writes = decoder.ReadList(LeastWriteBytes, (ref decoder) => StreamWrite.Recorded(decoder.ReadStream(), decoder.ReadVarint()));
        var isFollower = !decoder.AtEnd && decoder.ReadByte() == 1;
        var time = decoder.AtEnd ? 0 : decoder.ReadInt64();
        state.Prepared.Add(transaction, new PreparedTransaction(transaction, at, writes) { IsFollower = isFollower, Time = time });
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void ReadStreams(RecordDecoder decoder)
    {
        while (!SkipsStreams && !decoder.AtEnd)
        {
            var head = state.Streams.GetOrAdd(decoder.ReadBytes());
            (head.Version, head.Last, head.IsResolved) = (decoder.ReadVarint(), decoder.ReadLocation(), true);
            head.NoteSnapshot(decoder.ReadVarint(), decoder.ReadLocation());
        }
    }
}
