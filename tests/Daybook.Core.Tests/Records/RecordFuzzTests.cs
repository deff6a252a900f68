using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Records;

/// <summary>Damaged bytes of any kind are reported as damage: never as another exception, never as a result.</summary>
public sealed class RecordFuzzTests
{
    private static readonly int s_rounds = Tier.Size(1500, 100_000);
    private readonly List<(string Name, byte[] Bytes)> _entries =
    [
        .. new[] { FormatOne.File, FormatThree.File, FormatFour.File }.SelectMany(file => JournalFixture.Read(file).Entries),
        .. JournalFixture.Read(Batches.FormatEightTests.File).Entries.Where(entry => entry.Name != "expired"),
    ];

    [Fact]
    public void L17_flipped_bit_anywhere_in_an_entry_is_detected()
    {
        foreach (var (_, bytes) in _entries)
        {
            for (var bit = 0; bit < bytes.Length * 8; bit++)
            {
                var damaged = (byte[])bytes.Clone();
                damaged[bit / 8] ^= (byte)(1 << (bit % 8));
                var failure = Assert.Throws<DaybookException>(() => EntryFrame.Open(damaged, new LedgerId(1), new EntryId(0)));
                Assert.True(failure.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat, failure.Message);
            }
        }
    }

    [Fact]
    public void Cut_or_padded_entry_is_detected()
    {
        foreach (var (_, bytes) in _entries)
        {
            for (var length = 0; length < bytes.Length; length++)
                Assert.Throws<DaybookException>(() => EntryFrame.Open(bytes.AsSpan(0, length), new LedgerId(1), new EntryId(0)));
            Assert.Throws<DaybookException>(() => EntryFrame.Open([.. bytes, 0], new LedgerId(1), new EntryId(0)));
        }
    }

    [Fact]
    public async Task J10_damage_that_the_checksum_does_not_show_is_reported_as_damage()
    {
        var fuzzer = new Fuzzer(s_rounds) { Seal = Sealed };
        foreach (var entries in _entries.GroupBy(entry => entry.Name.StartsWith("checkpoint", StringComparison.Ordinal), e => e.Bytes))
            await fuzzer.RunAsync([.. entries], bytes => DecodeAsync(bytes, entries.Key));
    }

    /// <summary>An entry without its expired events may stand for up to 64 MiB.</summary>
    [Fact]
    public Task Damage_in_an_entry_without_expired_events_is_reported_as_damage()
    {
        var entry = new JournalEntry(default, 0, EntryFrame.Open(_entries[0].Bytes, default, default), _entries[0].Bytes);
        return new Fuzzer(s_rounds / 5) { Seal = Sealed, MostBytes = 65 << 20 }.RunAsync([SparseEntry.Write(entry, [(40, 4), (50, 2)])],
            bytes => JournalReader.Verified(default, new LedgerEntry(default, bytes)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{\"ledgers\":null}")]
    [InlineData("{\"ledgers\":[null]}")]
    [InlineData("{\"epoch\":\"seven\"}")]
    [InlineData("{\"epoch\":99999999999999999999}")]
    [InlineData("{\"ledgers\":[{\"id\":{}}]}")]
    public void Damaged_journal_record_is_named(string json)
    {
        var failure = Assert.Throws<DaybookException>(() => JournalManifest.Parse("journals/3", System.Text.Encoding.UTF8.GetBytes(json)));
        Assert.Equal(ErrorCode.Corrupted, failure.Code);
        Assert.Contains("'journals/3'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Newer_formats_are_refused_by_name()
    {
        var entry = (byte[])_entries[0].Bytes.Clone();
        entry[1] = 11;
        var frame = Assert.Throws<DaybookException>(() => EntryFrame.Open(entry, new LedgerId(1), new EntryId(0)));
        Assert.Equal(ErrorCode.NewerFormat, frame.Code);
        Assert.Contains("format 11; this version reads up to 10", frame.Message, StringComparison.Ordinal);
        var record = Assert.Throws<DaybookException>(() => JournalManifest.Parse("journals/3", "{\"format\":8}"u8));
        Assert.Equal(ErrorCode.NewerFormat, record.Code);
    }

    /// <summary>Gives an entry the length and checksum that fit its damaged bytes.</summary>
    private static byte[] Sealed(byte[] entry)
    {
        if (entry.Length >= EntryFrame.HeaderBytes)
            new EntryFrame(new Epoch(BitConverter.ToInt64(entry, 8)), new JournalOffset(BitConverter.ToInt64(entry, 16)),
                BitConverter.ToInt32(entry, 24)).Seal(entry, EntryFormat.Of(entry));
        return entry;
    }

    /// <summary>Reads an entry in every way that there is.</summary>
    private static async Task DecodeAsync(byte[] bytes, bool isCheckpoint)
    {
        var frame = EntryFrame.Open(bytes, new LedgerId(1), new EntryId(0));
        if (isCheckpoint)
        {
            new RecoveryPointRestore(new PartitionState(1000)).Apply(bytes);
            return;
        }
        var entry = new JournalEntry(new LedgerId(1), 0, frame, bytes);
        RecordParts.ReadAll(entry);
        entry.Places();
        new Replay(new PartitionState(1000)).Apply(entry, default);
        foreach (var (kind, place) in Places(bytes))
            await ReadAsync(entry, kind, place);
    }

    private static async Task ReadAsync(JournalEntry entry, RecordKind kind, int place)
    {
        if (kind is RecordKind.Events or RecordKind.Decision or RecordKind.Rejected or RecordKind.Conflict)
            entry.RecordAt(place).Read().Outcome(default);
        if (kind == RecordKind.Resolved)
        {
            entry.RecordAt(place).Read().Previous();
            return;
        }
        var reader = new RecordReader(new JournalReader(new MemoryLedgerStore(), "journals/0", new JournalManifest()));
        foreach (var slice in await reader.SlicesAsync(entry, new Location(entry.Ledger, entry.Entry, place), entry.Frame.First,
            CancellationToken.None))
            _ = slice.Events(default);
    }

    private static List<(RecordKind Kind, int Place)> Places(byte[] bytes)
    {
        var places = new List<(RecordKind, int)>();
        var cursor = new RecordCursor(bytes);
        while (cursor.MoveNext())
            places.Add((cursor.Kind, cursor.Start));
        return places;
    }
}
