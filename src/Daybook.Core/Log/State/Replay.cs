using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Folds journal records into a <see cref="PartitionState"/>. Applying a record twice changes nothing more than applying it once, which
/// is what lets a recovery point be taken while the partition goes on.
/// </summary>
internal sealed class Replay(PartitionState state)
{
    private readonly StreamUpdates _updates = new(state.Streams);
    private bool _movesHeads;

    /// <summary>The records before this offset leave the heads alone, because the <see cref="HeadIndex"/> has their effect.</summary>
    public JournalOffset HeadsFrom { get; set; }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Apply(JournalEntry entry, JournalOffset from)
    {
        state.NoteFeatures(entry.Features);
        var cursor = entry.Records;
        var offset = entry.Frame.First;
        while (cursor.MoveNext())
        {
            var at = new Location(entry.Ledger, entry.Entry, cursor.Start);
            _movesHeads = offset >= HeadsFrom;
            if (offset >= from && cursor.Kind == RecordKind.Events)
                Apply(EventsRecord.Read(cursor.Body), at);
            else if (offset >= from)
                Apply(cursor, at);
            offset = offset.Plus(1);
        }
        _updates.Apply();
        if (offset != entry.Frame.Next)
            throw new DaybookException(ErrorCode.Corrupted,
                $"Entry {entry.Entry} of ledger {entry.Ledger} holds {offset.Value - entry.Frame.First.Value} records; its frame " +
                $"states {entry.Frame.Count}.");
    }

    /// <summary>The fast path: most records are commands of one partition.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Apply(in EventsRecord events, Location at)
    {
        state.Commands.Add(events.Command.Id, at);
        Advance(events.Groups, at, events.Command);
    }

    /// <summary>Applies any record. It is not inlined, because its variables would slow the fast path down.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Apply(in RecordCursor cursor, Location at)
    {
        var record = cursor.Read();
        record.ThrowIfUnknown(at.Ledger);
        if (record.HasCommandId)
            state.Commands.Add(record.Command.Id, at);
        if (record.IsClaim)
            state.Commands.Add(record.Claim.Header.Id, at);
        if (record.IsAccepted)
            Advance(record.Groups, at, record.Command);
        if (record.IsSnapshot && _movesHeads)
        {
            _updates.Apply(); // its milestone needs the times of the events before it
            state.Streams.GetOrAdd(record.Snapshot.Stream).NoteSnapshot(record.Snapshot.Version, at);
        }
        switch (record.Step)
        {
            case TransactionStep.Prepared:
                Prepare(record.Transaction, record.Groups, at, record.Command.Ticks);
                break;
            case TransactionStep.Decided:
                state.Decided[record.Transaction] = record.Participants.ToArray();
                break;
            case TransactionStep.Committed:
                Commit(record.Transaction, at);
                break;
            case TransactionStep.Aborted:
                state.Prepared.Remove(record.Transaction, out _);
                break;
            case TransactionStep.Ended:
                foreach (var transaction in record.Ended)
                    state.Decided.Remove(transaction);
                break;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Advance(EventGroups groups, Location at, RecordedCommand command)
    {
        while (_movesHeads && groups.Left > 0)
        {
            var group = groups.Next();
            _updates.Add(group.Stream, group.LastVersion, at, command.Ticks, isFirst: group.FirstVersion == 1);
        }
    }

    /// <summary>Advances the streams of a prepared transaction. Readers find its events through the committing record.</summary>
    private void Commit(TransactionId transaction, Location at)
    {
        if (!state.Prepared.Remove(transaction, out var prepared) || !_movesHeads)
            return;
        _updates.Apply(); // the places of a stream are noted in order
        foreach (var write in prepared.Writes)
            state.Streams.GetOrAdd(write.Stream.Value).Advance(write.LastVersion, at, prepared.Time);
    }

    private void Prepare(TransactionId transaction, EventGroups groups, Location at, long time)
    {
        var (writes, isFollower) = (new StreamWrite[groups.Left], false);
        for (var i = 0; i < writes.Length; i++)
        {
            var group = groups.Next();
            writes[i] = StreamWrite.Recorded(RecordDecoder.StreamOf(group.Stream), group.LastVersion);
            isFollower |= group.IsFollower;
        }
        state.Prepared.Add(transaction, new PreparedTransaction(transaction, at, writes) { IsFollower = isFollower, Time = time });
    }
}
