using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>A small recovery point as releases before 0.3.0 wrote it, with all streams. It has the commands that the state has now, and
/// the transactions and streams that it has at <see cref="WriteAsync"/>.</summary>
internal sealed class OldRecoveryPoint(PartitionState state, JournalOffset offset)
{
    private readonly List<KeyValuePair<Guid, Location>> _commands = [.. state.Commands.InOrder()];
    private readonly List<StreamHead> _heads = [.. state.Streams.All];

    public async ValueTask<RecoveryPoint> WriteAsync(ILedgerWriter writer, Epoch epoch)
    {
        var streams = _heads.FindAll(head => head.Version > 0);
        using var first = new EntryBuilder(writer.Id, 0, offset, new RecordEncoder());
        WriteCommands(first);
        WriteTransactions(first);
        using var second = new EntryBuilder(writer.Id, 1, offset, new RecordEncoder());
        EntryBuilder[] entries = _heads.Count > 0 ? [first, second] : [first];
        if (_heads.Count > 0)
            WriteStreams(first, streams);
        entries[^1].Begin(RecordKind.RecoveryEnd);
        entries[^1].Encoder.WriteVarint(streams.Count);
        entries[^1].Complete();
        foreach (var entry in entries)
        {
            entry.Encoder.Require(state.RecoveryFeatures);
            entry.Seal(epoch);
            await writer.AppendAsync(entry.Bytes.ToArray());
        }
        await writer.CloseAsync();
        return new RecoveryPoint(writer.Id, offset);
    }

    private static void WriteStreams(EntryBuilder entry, List<StreamHead> streams)
    {
        entry.Begin(RecordKind.RecoveryStreams);
        foreach (var head in streams)
        {
            entry.Encoder.WriteText(head.Name);
            entry.Encoder.WriteVarint(head.Version);
            entry.Encoder.WriteLocation(head.Last);
            entry.Encoder.WriteVarint(head.SnapshotVersion);
            entry.Encoder.WriteLocation(head.Snapshot);
        }
        entry.Complete();
    }

    private void WriteCommands(EntryBuilder entry)
    {
        if (_commands.Count == 0)
            return;
        entry.Begin(RecordKind.RecoveryCommands);
        entry.Encoder.WriteVarint(_commands.Count);
        foreach (var (id, at) in _commands)
        {
            entry.Encoder.WriteGuid(id);
            entry.Encoder.WriteLocation(at);
        }
        entry.Complete();
    }

    private void WriteTransactions(EntryBuilder entry)
    {
        foreach (var prepared in state.Prepared.Values)
        {
            entry.Begin(RecordKind.RecoveryPrepared);
            entry.Encoder.WriteTransaction(prepared.Id);
            entry.Encoder.WriteLocation(prepared.At);
            entry.Encoder.WriteVarint(prepared.Writes.Length);
            foreach (var write in prepared.Writes)
            {
                entry.Encoder.WriteText(write.Stream.Value);
                entry.Encoder.WriteVarint(write.LastVersion);
            }
            if (prepared.IsFollower)
            {
                entry.Encoder.Require(EntryFeatures.Batches);
                entry.Encoder.WriteByte(1);
            }
            entry.Complete();
        }
        foreach (var (id, participants) in state.Decided)
        {
            entry.Begin(RecordKind.RecoveryDecided);
            RecordBodies.BeginDecision(entry.Encoder, id, participants);
            entry.Complete();
        }
    }
}
