using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Heads;

public sealed class PackedFormatTests
{
    /// <summary>The encoder may change with the runtime, so only reading is pinned.</summary>
    private const string CompressedItems = "02B0098357020080AAAAAAEAFF703A13AF700017BF52A59AC206638E1D1539DDF3300C";

    private static readonly byte[] s_items = [.. Enumerable.Range(0, 1200).Select(i => (byte)('a' + i % 7))];

    [Fact]
    public async Task Golden_bytes_of_compressed_items_are_read() =>
        Assert.Equal(s_items, BlockCompression.ItemsOf(await EntryAsync(Convert.FromHexString(CompressedItems))).ToArray());

    [Fact]
    public async Task Items_that_repeat_are_compressed()
    {
        using var body = new RecordEncoder();

        BlockCompression.Write(body, s_items);

        Assert.InRange(body.Length, 1, s_items.Length / 10);
        Assert.Equal(s_items, BlockCompression.ItemsOf(await EntryAsync(body.WrittenSpan.ToArray())).ToArray());
    }

    [Fact]
    public async Task Items_that_do_not_shrink_are_stored_as_they_are()
    {
        var items = new byte[4096];
        new Random(1).NextBytes(items);
        using var body = new RecordEncoder();

        BlockCompression.Write(body, items);

        Assert.Equal([0, .. items], body.WrittenSpan.ToArray());
        Assert.Equal(items, BlockCompression.ItemsOf(await EntryAsync(body.WrittenSpan.ToArray())).ToArray());
    }

    [Fact]
    public async Task Compressed_items_that_are_cut_off_are_damage()
    {
        var entry = await EntryAsync(Convert.FromHexString(CompressedItems)[..^3]);

        Assert.Equal(ErrorCode.Corrupted, Assert.Throws<DaybookException>(() => BlockCompression.ItemsOf(entry)).Code);
    }

    [Fact]
    public void Golden_bytes_of_packed_commands()
    {
        var at = new Location(new LedgerId(3), 200, 24);
        Location[] places = [at, at with { Byte = 224 }, at with { Entry = 201 }, at with { Entry = 203 }, new(new LedgerId(4), 203, 30)];
        var commands = places.Select((place, i) => KeyValuePair.Create(new Guid(i + 1, 0, 0, new byte[8]), place)).ToArray();
        using var body = new RecordEncoder();

        PackedCommands.Write(body, commands);

        string[] steps = ["001803C801", "C801", "0118", "001803CB01", "001E04CB01"];
        var expected = steps.Select((step, i) => $"0{i + 1}{new string('0', 30)}{step}");
        Assert.Equal(string.Concat(expected), Convert.ToHexString(body.WrittenSpan));
        var window = new CommandWindow(1000);
        PackedCommands.Read(new RecordDecoder(body.WrittenSpan), window);
        Assert.Equal(commands, window.InOrder());
    }

    [Fact]
    public async Task Recovery_point_without_commands_or_transactions_has_only_its_end()
    {
        var ledgers = new MemoryLedgerStore();
        await using var ledger = await ledgers.CreateAsync();
        using var capture = new RecoveryPointCapture(PartitionState.ToFill(1000, 10), default, ledger.Id);

        await capture.WriteAsync(ledger, new Epoch(1), () => default);

        var reader = await ledgers.OpenAsync(ledger.Id);
        Assert.Equal(new EntryId(0), reader.LastAddConfirmed);
        Assert.Equal(1, JournalReader.Verified(ledger.Id, await reader.ReadAsync(new EntryId(0))).Frame.Count);
    }

    private static async Task<JournalEntry> EntryAsync(byte[] body)
    {
        var ledgers = new MemoryLedgerStore();
        await using var ledger = await ledgers.CreateAsync();
        using var entry = new EntryBuilder(ledger.Id, 0, default, new RecordEncoder());
        entry.Begin(RecordKind.RunItems);
        entry.Encoder.WriteRaw(body);
        entry.Complete();
        entry.Seal(new Epoch(1));
        await ledger.AppendAsync(entry.Bytes.ToArray());
        return JournalReader.Verified(ledger.Id, await (await ledgers.OpenAsync(ledger.Id)).ReadAsync(new EntryId(0)));
    }
}
