using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>What stays of the records of a deleted tenant.</summary>
public sealed class RemovedRecordTests
{
    [Fact]
    public void Entry_has_the_pinned_bytes()
    {
        var id = new CommandId(Guid.Parse("00000000-0000-0000-0000-000000000001"));
        var header = new CommandHeader(id, DateTime.UnixEpoch.Ticks, new CommandOptions { Tenant = "north" }, Fingerprint: 7);
        var transaction = new TransactionId(default, new Epoch(7), 1);
        using var entry = new EntryBuilder(default, 0, new JournalOffset(3), new RecordEncoder());
        entry.Begin(RecordKind.Prepared);
        RecordBodies.WritePrepared(entry.Encoder, transaction, header, groups: 0);
        entry.Complete();
        entry.Begin(RecordKind.Decision);
        RecordBodies.BeginDecision(entry.Encoder, transaction, [new PartitionId(2)]);
        EventsRecord.Write(entry.Encoder, header, resultVersion: 5, groups: 0);
        entry.Complete();
        entry.SealRecords(new Epoch(7));
        var stored = new JournalEntry(default, 0, new EntryFrame(new Epoch(7), entry.First, entry.Count), entry.Bytes.ToArray());

        var removed = EntryEdit.Apply(stored, new Remover())!.Value;

        Assert.Equal(JournalFixture.Read("journal-v10-removed.txt").Of("removed").Single(), removed.Data.ToArray());
    }

    private sealed class Remover : IRecordEditor
    {
        public ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken) => default;

        public bool TryEdit(in JournalRecord record, RecordEncoder edited)
        {
            RemovedRecord.Write(edited, record);
            return true;
        }
    }
}
