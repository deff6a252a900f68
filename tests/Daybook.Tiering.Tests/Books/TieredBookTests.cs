using Daybook.Embedded;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Books in real folders.</summary>
public sealed class TieredBookTests : IDisposable
{
    private const int Events = 3000;
    private readonly TemporaryFolder _folder = new();
    private TieredLedgerStore? _tiers;

    [Fact, Soak]
    public async Task Book_with_all_tiers_reads_as_its_twin_without()
    {
        await using var twin = await Plain("twin").OpenAsync();
        await AppendAsync(twin, 0);
        await using (var book = await Tiered().OpenAsync())
        {
            await AppendAsync(book, 0);
            await _tiers!.OffloadAsync();
        }
        await using (var book = await Tiered().OpenAsync())
        {
            await _tiers!.OffloadAsync(); // the ledgers that were open at the end
            await AppendAsync(twin, Events);
            await AppendAsync(book, Events);
            await ExpectSameAsync(twin, book);
            Directory.Delete(_folder["cache"], recursive: true);
            await ExpectSameAsync(twin, book);
        }
        Assert.InRange(Directory.GetFiles(_folder["under"], "*index").Length, 4, int.MaxValue);
        Assert.NotEmpty(Directory.GetFiles(_folder["cache"]));
        Assert.InRange(Directory.GetFiles(_folder["book/ledgers/segments"]).Sum(file => new FileInfo(file).Length), 0, 12 << 20);
    }

    [Fact]
    public async Task Book_whose_ledgers_moved_does_not_open_without_its_tiers()
    {
        await using (var book = await Tiered().OpenAsync())
        {
            await AppendAsync(book, 0);
            await _tiers!.OffloadAsync();
        }
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Plain("book").OpenAsync());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("Open it with WithTiers and the same under-store", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_opens_and_works_while_the_under_store_is_away()
    {
        await using (var book = await Tiered().OpenAsync())
        {
            await AppendAsync(book, 0);
            await _tiers!.OffloadAsync();
        }
        Directory.Move(_folder["under"], _folder["away"]);
        await using (var book = await Tiered().OpenAsync())
        {
            await AppendAsync(book, Events);
            var failed = await Assert.ThrowsAsync<DaybookException>(async () => await _tiers!.OffloadAsync());
            Assert.Equal(ErrorCode.NoSuchObject, failed.Code);
        }
        Directory.Move(_folder["away"], _folder["under"]);
        await using (var book = await Tiered().OpenAsync())
            Assert.Equal(2 * Events, await book.Streams.ReadAllAsync().CountAsync());
    }

    public void Dispose() => _folder.Dispose();

    private DaybookBuilder Plain(string name) => new DaybookBuilder()
        .UseEmbedded(_folder[name], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 })
        .Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes, o.RecoveryPointEvery) = (2, 1 << 20, 1 << 16, 1000));

    private DaybookBuilder Tiered()
    {
        var builder = Plain("book").WithTiers(t => t
            .Memory("1 MiB").Disk(_folder["cache"], "64 MiB").Offload(Under.Folder(_folder["under"]), after: TimeSpan.Zero));
        var open = builder.Setup.Tiers!;
        builder.Setup.UseTiers((ledgers, coordinator, peers, scheduler, time, logging) =>
            _tiers = (TieredLedgerStore)open(ledgers, coordinator, peers, scheduler, time, logging));
        return builder;
    }

    private static async Task AppendAsync(Book book, int from)
    {
        for (var number = from; number < from + Events; number += 100)
        {
            var appends = Enumerable.Range(number, 100).Select(each => book.Streams.AppendAsync(
                new StreamId($"jar/{each % 17}"), ExpectedVersion.Any, new[] { new EventData("filled", new byte[1000 + (each % 999)]) },
                CommandId.From("append", $"{each}")).AsTask());
            Assert.All(await Task.WhenAll(appends), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        }
    }

    private static async Task ExpectSameAsync(Book twin, Book book)
    {
        for (var jar = 0; jar < 17; jar++)
        {
            var stream = new StreamId($"jar/{jar}");
            var expected = await twin.Streams.ReadAsync(stream).Select(each => (each.Version, each.Data.Length)).ToListAsync();
            Assert.Equal(expected, await book.Streams.ReadAsync(stream).Select(each => (each.Version, each.Data.Length)).ToListAsync());
            Assert.Equal(expected.Count, await book.Streams.ReadAsync(stream, direction: ReadDirection.Backwards).CountAsync());
        }
        Assert.Equal(2 * Events, await book.Streams.ReadAllAsync().CountAsync());
    }
}
