using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Partitions;

/// <summary>Entries with a right checksum and wrong contents.</summary>
public sealed class ReplayTests
{
    private readonly PartitionState _state = new(10);

    [Fact]
    public void Record_of_an_unknown_kind_is_damage_in_a_journal_and_in_a_recovery_point()
    {
        var entry = EntryOf((RecordKind)99, _ => { });
        AssertDamage("unknown kind 99 was found in ledger 3", () => new Replay(_state).Apply(entry, default));
        AssertDamage("unknown kind 99 was found in a recovery point", () => new RecoveryPointRestore(_state).Apply(entry.Data.Span));
    }

    [Fact]
    public void Entry_with_fewer_records_than_its_frame_states_is_damage()
    {
        var entry = EntryOf(RecordKind.End, encoder => RecordBodies.WriteEnd(encoder, new TransactionId(default, new Epoch(1), 1)));
        entry = entry with { Frame = entry.Frame with { Count = 2 } };
        AssertDamage("holds 1 records; its frame states 2", () => new Replay(_state).Apply(entry, default));
    }

    [Fact]
    public void Name_that_is_too_long_for_a_stream_is_damage()
    {
        new Replay(_state).Apply(SnapshotOf(new string('€', StreamId.MaxLength)), default);
        var entry = SnapshotOf(new string('x', StreamId.MaxLength + 1));
        AssertDamage($"name of {StreamId.MaxLength + 1} bytes", () => new Replay(_state).Apply(entry, default));
    }

    [Fact]
    public void Recovery_point_whose_last_record_is_empty_is_not_complete()
    {
        var restore = new RecoveryPointRestore(_state);
        Assert.Throws<DaybookException>(() => restore.Apply(EntryOf(RecordKind.RecoveryEnd, _ => { }).Data.Span));
        Assert.False(restore.IsComplete);
    }

    private static JournalEntry SnapshotOf(string stream) =>
        EntryOf(RecordKind.Snapshot, encoder => SnapshotRecord.End(encoder, SnapshotRecord.Begin(encoder, stream, 1, 0)));

    private static JournalEntry EntryOf(RecordKind kind, Action<RecordEncoder> write)
    {
        using var entry = new EntryBuilder(new LedgerId(3), 0, new JournalOffset(10), new RecordEncoder(1024));
        entry.Begin(kind);
        write(entry.Encoder);
        entry.Complete();
        entry.Seal(new Epoch(1));
        return new JournalEntry(entry.Ledger, 0, EntryFrame.Open(entry.Bytes.Span, entry.Ledger, default), entry.Bytes.ToArray());
    }

    private static void AssertDamage(string text, Action read)
    {
        var error = Assert.Throws<DaybookException>(read);
        Assert.Equal(ErrorCode.Corrupted, error.Code);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }
}
