using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>Entries of formats 5 and 7, some of whose events have expired.</summary>
public sealed class SparseEntryTests
{
    private static readonly JournalEntry s_entry = Entry();

    [Fact]
    public void Entry_without_an_expired_event_has_the_bytes_of_format_5()
    {
        var bytes = SparseEntry.Write(s_entry, [(36, 6), (44, 3)]);
        Assert.Equal(
            "DB050000FCB1F491070000000000000003000000000000000100000011000000" + "0401020304" + "06" + "020B0C" + "03" + "0510111213" +
                "1400", Convert.ToHexString(bytes));
        Assert.Equal(s_entry.Frame, EntryFrame.Open(bytes, default, default));
        var filled = SparseEntry.Fill(bytes).ToArray();
        Assert.Equal(4, filled[1]);
        Assert.Equal("01020304" + "000000000000" + "0B0C" + "000000" + "1011121314",
            Convert.ToHexString(filled.AsSpan(EntryFrame.HeaderBytes)));
    }

    [Fact]
    public void Entry_of_format_6_has_format_7_however_often_its_events_expire()
    {
        var entry = Entry(format: 6);
        var once = SparseEntry.Fill(SparseEntry.Write(entry, [(36, 6)]));
        Assert.Equal(6, once.Span[1]);
        var twice = SparseEntry.Write(entry with { Data = once }, [(36, 6), (44, 3)]);
        Assert.Equal("DB07000082F95651070000000000000003000000000000000100000011000000" + "040102030406020B0C0305101112131400",
            Convert.ToHexString(twice));
        Assert.Equal(entry.Frame, EntryFrame.Open(twice, default, default));
    }

    [Fact]
    public void L17_damage_that_the_checksum_does_not_show_is_reported_as_damage()
    {
        var (random, bytes) = (new Random(1), SparseEntry.Write(s_entry, [(36, 6), (44, 3)]));
        for (var round = 0; round < 5000; round++)
        {
            var damaged = (byte[])bytes.Clone();
            damaged[random.Next(EntryFrame.HeaderBytes, damaged.Length)] = (byte)random.Next(256);
            var failure = Record.Exception(() => SparseEntry.Fill(damaged));
            Assert.True(failure is null or DaybookException { Code: ErrorCode.Corrupted }, $"Round {round}: {failure}");
        }
    }

    private static JournalEntry Entry(byte format = 2)
    {
        byte[] bytes = [.. new byte[EntryFrame.HeaderBytes], .. Enumerable.Range(1, 20).Select(i => (byte)i)];
        var frame = new EntryFrame(new Epoch(7), new JournalOffset(3), 1);
        frame.Seal(bytes, EntryFormat.Of(format));
        return new JournalEntry(default, 0, frame, bytes);
    }
}
