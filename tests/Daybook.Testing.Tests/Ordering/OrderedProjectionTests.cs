using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>A book in a folder, with read models in SQLite.</summary>
public sealed class OrderedProjectionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private readonly MemoryCoordinator _records = new();
    private int _number;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Rebuild_equals_the_live_read_model_and_a_read_by_transaction()
    {
        Chain? live;
        await using (var first = await OpenAsync<ChainProjection>())
            live = await RingAsync(first);

        await using var book = await OpenAsync<NextChainProjection>();

        Assert.Equal(live, await ShownAsync(book));
        Assert.Equal(await RingAsync(book), Chain.Of(await Bells.ByCommandAsync(book)));
        Assert.Equal(Enumerable.Repeat(ProjectionOrder.ByCommand, 8), StatusOf(book).Select(status => status.Order));
    }

    [Fact]
    public async Task Code_that_relies_on_rising_offsets_misses_nothing()
    {
        await using var book = await OpenAsync<ChainProjection>();
        await using var subscriber = book.Streams.SubscribeAsync("bells").Where(each => each.Deserialize() is Rang).GetAsyncEnumerator();
        var (first, all) = (subscriber.MoveNextAsync().AsTask(), await RingAsync(book));
        var got = new List<DeliveredEvent>();
        while (got.Count < all!.Count && (got.Count == 0 ? await first : await subscriber.MoveNextAsync()))
            got.Add(subscriber.Current);

        var read = await Bells.ByRecordAsync(book);
        Assert.Equal(read, got.Select(each => (Rang)each.Deserialize()));
        Assert.All(got.GroupBy(each => each.Recorded.Position.Partition, each => each.Recorded.Position.Offset.Value),
            offsets => Assert.Equal(offsets.Order(), offsets));
        Assert.Equal(Chain.Of(read), (await book.ReadModel<Watermarks>().GetAsync(Chain.Key))!.Chain);
        Assert.All(StatusOf(book, "watermarks"), status => Assert.Equal(ProjectionOrder.ByRecord, status.Order));
    }

    [Fact]
    public async Task Build_stays_in_order_when_its_parked_event_is_skipped()
    {
        await using var book = await OpenAsync<ChainProjection>();
        await book.SendAsync(new Ring(2, -1), new(Guid.NewGuid()));

        book.Projections.Skip("chain", (await ParkedAsync(book)).ParkedAt!.Position);
        await book.WaitUntilSettledAsync();

        Assert.Equal(await RingAsync(book), Chain.Of((await Bells.ByCommandAsync(book)).Skip(1)));
        Assert.All(StatusOf(book), status => Assert.False(status.HasLeftOrder));
    }

    [Fact]
    public async Task Sole_owner_writes_nothing_for_the_order()
    {
        await using var book = await OpenAsync<ChainProjection>();
        var ceilings = Ceilings();

        for (var i = 1; i <= 20; i++)
        {
            await book.SendAsync(new Ring(1, i), new(Guid.NewGuid()));
            Assert.Equal(i, (await ShownAsync(book))!.Count);
        }

        Assert.Single(book.Partitions, partition => partition.Head!.Value.Value > 0);
        Assert.Equal(ceilings, Ceilings());

        SequenceCeiling?[] Ceilings() => [.. book.Partitions.Select(each => book.OwnerOf(each.Partition).Journal.Manifest.Ceiling)];
    }

    private static IEnumerable<ProjectionStatus> StatusOf(Book book, string projection = "chain") =>
        book.Projections.Status.Where(status => status.Projection.Name == projection);

    private static async Task<ProjectionStatus> ParkedAsync(Book book)
    {
        await Wait.UntilAsync(() => StatusOf(book).Any(status => status.ParkedAt is not null), "a parked partition");
        return Assert.Single(StatusOf(book), status => status.ParkedAt is not null);
    }

    private static async Task<Chain?> ShownAsync(Book book)
    {
        await book.WaitUntilSettledAsync();
        return await book.ReadModel<Chain>().GetAsync(Chain.Key);
    }

    private ValueTask<Book> OpenAsync<TChain>()
        where TChain : ChainProjection => new DaybookBuilder().UseEmbedded(_folder.FullName).UseCoordinator(_ => new(_records))
            .AddHandlers(typeof(Bells)).AddProjection<TChain, Chain>().AddProjection<WatermarkProjection, Watermarks>().OpenAsync();

    private async Task<Chain?> RingAsync(Book book)
    {
        await SendAsync(book);
        return await ShownAsync(book);
    }

    private Task SendAsync(Book book, int clients = 16) => Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
    {
        var random = new Random(client);
        for (var i = 0; i < 30; i++)
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(Bells.Any(random, Interlocked.Increment(ref _number)), new(Guid.NewGuid())));
    }));
}
