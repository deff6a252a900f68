using Daybook.Embedded.Store;

namespace Daybook.Embedded.Tests.Store;

/// <summary>Every segment begins with a catalogue of all ledgers, which may be larger than the space reserved for a segment.</summary>
public sealed class ManyLedgersTests
{
    [Fact]
    public async Task Catalogue_larger_than_a_segment_does_not_make_each_write_begin_another()
    {
        using var folder = new TemporaryFolder();
        var options = new EmbeddedLedgerStoreOptions { SegmentBytes = 64 * 1024, MaxEntryBytes = 1024, CompactBelow = 0 };
        await using (var store = await EmbeddedLedgerStore.OpenAsync(folder.Path, options))
            await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => store.CreateAsync(new byte[1000]).AsTask()));
        for (var run = 0; run < 2; run++)
        {
            await using var store = await EmbeddedLedgerStore.OpenAsync(folder.Path, options);
            await using var writer = await store.CreateAsync();
            for (var i = 0; i < 15; i++)
                await writer.AppendAsync(new byte[10]);
            Assert.Equal(201 + run, await store.ListAsync().CountAsync());
        }
        Assert.InRange(Directory.GetFiles(folder.Path, "*", SearchOption.AllDirectories).Length, 1, 10);
    }
}
