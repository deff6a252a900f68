using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>The report of damaged bytes names the place and what is wrong there.</summary>
public sealed class DamageTests
{
    private static readonly byte[] s_minusOne = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1];

    public static TheoryData<string, byte[], string> Fields => new()
    {
        { "number", [.. Enumerable.Repeat((byte)0x80, 10)], "at byte 10: a number of more than ten bytes" },
        { "count", s_minusOne, "at byte 10: the count -1" },
        { "items", [5, 0, 0], "at byte 1: 5 items in 2 bytes" },
        { "time", s_minusOne, "at byte 8: the time -1" },
        { "bytes", [5, 0], "at byte 1: 5 bytes wanted where 1 are left" },
        { "stream", [0], "damaged: A stream name" },
    };

    [Theory]
    [InlineData(0, 0, "it is not a journal entry")]
    [InlineData(1, 0, "its format or reserved bytes make no sense")]
    [InlineData(2, 1, "its format or reserved bytes make no sense")]
    [InlineData(28, 9, "its length does not match")]
    [InlineData(32, 9, "its checksum does not match")]
    public void L17_damaged_entry_is_reported(int at, byte value, string why)
    {
        var entry = Entry(first: 0, count: 1);
        entry[at] = value;
        Assert.Equal($"Entry 3 of ledger 7 is damaged: {why}.", Damage(() => EntryFrame.Open(entry, new LedgerId(7), new EntryId(3))));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(-1, 1)]
    public void Entry_whose_records_have_no_place_in_a_journal_is_reported(long first, int count) => Assert.Contains(
        "its counts make no sense", Damage(() => EntryFrame.Open(Entry(first, count), new LedgerId(7), new EntryId(3))),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(3, "No journal record starts at byte 3")]
    [InlineData(EntryFrame.HeaderBytes, "The journal record at byte 32 claims 0 bytes")]
    public void Place_without_a_record_is_reported(int at, string message) =>
        Assert.Contains(message, Damage(() => new RecordCursor(Entry(first: 0, count: 1)).MoveTo(at)), StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(Fields))]
    public void Damaged_field_is_reported(string field, byte[] bytes, string message) =>
        Assert.Contains(message, Damage(() => Read(field, bytes)), StringComparison.Ordinal);

    [Fact]
    public void Entry_with_another_number_of_records_than_its_frame_states_is_reported()
    {
        var entry = new JournalEntry(new LedgerId(7), 3, new EntryFrame(new Epoch(1), default, 2), new byte[EntryFrame.HeaderBytes]);
        var message = Damage(() => new Replay(new PartitionState(10)).Apply(entry, default));
        Assert.Equal("Entry 3 of ledger 7 holds 0 records; its frame states 2.", message);
    }

    private static byte[] Entry(long first, int count)
    {
        var entry = new byte[EntryFrame.HeaderBytes + 5];
        new EntryFrame(new Epoch(1), new JournalOffset(first), count).Seal(entry, EntryFormat.Of(2));
        return entry;
    }

    private static void Read(string field, byte[] bytes)
    {
        var decoder = new RecordDecoder(bytes);
        switch (field)
        {
            case "number": decoder.ReadVarint(); break;
            case "count": decoder.ReadCount(); break;
            case "items": decoder.ReadCountOf(8); break;
            case "time": decoder.ReadTime(); break;
            case "bytes": decoder.ReadBytes(); break;
            default: decoder.ReadStream(); break;
        }
    }

    private static string Damage(Action read)
    {
        var damage = Assert.Throws<DaybookException>(read);
        Assert.Equal(ErrorCode.Corrupted, damage.Code);
        return damage.Message;
    }
}
