using Daybook.Embedded.Store;

namespace Daybook.Embedded.Tests.Store;

public sealed class ReadOnlyStoreTests : IDisposable
{
    private static readonly EmbeddedLedgerStoreOptions s_small = new() { SegmentBytes = 64 * 1024, MaxEntryBytes = 16 * 1024 };
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Entries_of_sealed_segments_and_of_the_last_one_are_read()
    {
        var ledger = await WriteAsync(entries: 20);
        using var store = ReadOnlyFolder.OpenLedgers(_folder.Path);
        var reader = await store.OpenAsync(ledger);

        Assert.True(Directory.GetFiles(_folder["segments"]).Length > 2);
        Assert.Equal(Enumerable.Range(0, 20),
            await reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed).Select(entry => (int)entry.Data.Span[^1]).ToListAsync());
    }

    [Fact]
    public async Task Opening_holds_only_a_part_of_the_last_segment_in_memory()
    {
        var random = new Random(1);
        var entries = Enumerable.Range(0, 40).Select(_ => new byte[random.Next(600_000)]).ToList();
        entries.ForEach(random.NextBytes);
        LedgerId ledger;
        await using (var written = await EmbeddedLedgerStore.OpenAsync(_folder.Path))
        {
            await using var writer = await written.CreateAsync();
            ledger = writer.Id;
            foreach (var entry in entries)
                await writer.AppendAsync(entry);
        }
        await (await EmbeddedLedgerStore.OpenAsync(_folder.Path)).DisposeAsync(); // it writes the end of the segment again

        var before = GC.GetAllocatedBytesForCurrentThread();
        using var store = ReadOnlyFolder.OpenLedgers(_folder.Path);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 << 20);
        var reader = await store.OpenAsync(ledger);
        Assert.Equal(entries.Count, await reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed)
            .CountAsync(entry => entry.Data.Span.SequenceEqual(entries[(int)entry.Id.Value])));
    }

    [Fact]
    public async Task Readers_share_a_folder_and_keep_a_writer_out_until_they_end()
    {
        await WriteAsync(entries: 1);
        using (ReadOnlyFolder.OpenLedgers(_folder.Path))
        using (ReadOnlyFolder.OpenLedgers(_folder.Path))
        {
            var refused = await Assert.ThrowsAsync<DaybookException>(() => EmbeddedLedgerStore.OpenAsync(_folder.Path, s_small));
            Assert.Equal(ErrorCode.AlreadyInUse, refused.Code);
            Assert.Contains("is being read by another program", refused.Message, StringComparison.Ordinal);
        }
        await WriteAsync(entries: 1);
    }

    [Fact]
    public async Task Writer_keeps_a_reader_out()
    {
        await using var writer = await EmbeddedLedgerStore.OpenAsync(_folder.Path, s_small);
        Assert.Equal(ErrorCode.AlreadyInUse, Assert.Throws<DaybookException>(() => ReadOnlyFolder.OpenLedgers(_folder.Path)).Code);
    }

    [Fact]
    public async Task Write_to_read_only_records_fails_and_changes_nothing()
    {
        await (await Embedded.Coordination.LocalCoordinator.OpenAsync(_folder.Path)).DisposeAsync();
        var before = await File.ReadAllBytesAsync(_folder["records"]);
        await using var records = await ReadOnlyFolder.OpenCoordinatorAsync(_folder.Path);

        var failed = await Assert.ThrowsAnyAsync<DaybookException>(() => records.CreateAsync("key", new byte[1]).AsTask());

        Assert.Contains("read-only", failed.Message, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(_folder["records"]));
    }

    private async Task<LedgerId> WriteAsync(int entries)
    {
        await using var store = await EmbeddedLedgerStore.OpenAsync(_folder.Path, s_small);
        await using var writer = await store.CreateAsync();
        for (var i = 0; i < entries; i++)
            await writer.AppendAsync(Enumerable.Repeat((byte)i, 10_000).ToArray());
        return writer.Id;
    }
}
