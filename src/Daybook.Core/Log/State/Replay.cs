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

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Apply(JournalEntry entry, JournalOffset from)
    {
        state.NoteFormat(entry.Data.Span[1]);
        var cursor = entry.Records;
        var offset = entry.Frame.First;
        while (cursor.MoveNext())
        {
            var at = new Location(entry.Ledger, entry.Entry, cursor.Start);
            if (offset >= from && cursor.Kind == RecordKind.Events)
                Apply(EventsRecord.Read(cursor.Body), at);
            else if (offset >= from)
                Apply(cursor.Kind, cursor.Body, at);
            offset = offset.Plus(1);
        }
        _updates.Apply();
        if (offset != entry.Frame.Next)
            throw new DaybookException(ErrorCode.Corrupted,
                $"Entry {entry.Entry} of ledger {entry.Ledger} holds {offset.Value - entry.Frame.First.Value} records; its frame " +
                $"states {entry.Frame.Count}.");
    }

    /// <summary>Applies any record but <see cref="RecordKind.Events"/>. Most are of that kind, and the variables of all others would slow
    /// them down.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Apply(RecordKind kind, ReadOnlySpan<byte> body, Location at)
    {
        switch (kind)
        {
            case RecordKind.Rejected:
                state.Commands.Add(RejectedRecord.Read(body).Command.Id, at);
                break;
            case RecordKind.Conflict:
                state.Commands.Add(ConflictRecord.Read(body).Command.Id, at);
                break;
            case RecordKind.Prepared:
                Apply(PreparedRecord.Read(body), at);
                break;
            case RecordKind.Decision:
                var decision = DecisionRecord.Read(body);
                state.Decided[decision.Transaction] = decision.Participants.ToArray();
                Apply(decision.Own, at);
                break;
            case RecordKind.Resolved:
                Apply(ResolvedRecord.Read(body), at);
                break;
            case RecordKind.End:
                state.Decided.Remove(EndRecord.Read(body).Transaction);
                break;
            case RecordKind.Snapshot:
                var snapshot = SnapshotRecord.Read(body);
                var head = state.Streams.GetOrAdd(snapshot.Stream);
                (head.SnapshotVersion, head.Snapshot) = (snapshot.Version, at);
                break;
            case RecordKind.Staged:
                throw new DaybookException(ErrorCode.NewerFormat,
                    $"Transaction {StagedRecord.Read(body).Transaction} in ledger {at.Ledger} was staged for a commit in one round, " +
                    "which this version does not know.");
            default:
                throw new DaybookException(ErrorCode.Corrupted,
                    $"A journal record of the unknown kind {(int)kind} stands in ledger {at.Ledger}.");
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Apply(in EventsRecord events, Location at)
    {
        state.Commands.Add(events.Command.Id, at);
        for (var groups = events.Groups; groups.Left > 0;)
        {
            var group = groups.Next();
            _updates.Add(group.Stream, group.LastVersion, at);
        }
    }

    private void Apply(in PreparedRecord prepared, Location at)
    {
        var groups = prepared.Groups;
        var writes = new StreamWrite[groups.Left];
        for (var i = 0; i < writes.Length; i++)
        {
            var group = groups.Next();
            writes[i] = StreamWrite.Recorded(RecordDecoder.StreamOf(group.Stream), group.LastVersion);
        }
        state.Prepared[prepared.Transaction] = new PreparedTransaction(prepared.Transaction, at, writes);
    }

    /// <summary>Lets go of a prepared transaction; a commit moves its streams on,
    /// and they are found through the resolving record.</summary>
    private void Apply(ResolvedRecord resolved, Location at)
    {
        if (!state.Prepared.Remove(resolved.Transaction, out var prepared) || !resolved.Committed)
            return;
        foreach (var write in prepared.Writes)
            state.Streams.GetOrAdd(write.Stream.Value).Advance(write.LastVersion, at);
    }
}
