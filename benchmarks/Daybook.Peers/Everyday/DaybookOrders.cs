using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Postgres;
using Daybook.Projections;

namespace Daybook.Peers.Everyday;

public sealed record ImportOrder(string Order, int Number, int Count);

public sealed record AddNote(string Diary, Noted Note);

public sealed record Order(long Cents, bool IsShipped)
{
    public static Order Create(OrderPlaced e) => new(0, false);

    public Order Apply(ItemAdded e) => this with { Cents = Cents + e.Cents };

    public Order Apply(OrderShipped e) => this with { IsShipped = true };
}

public sealed record Diary(int Notes)
{
    public static Diary Create(Noted e) => new(1);

    public Diary Apply(Noted e) => new(Notes + 1);
}

public static class OrderHandlers
{
    public static Decision Handle(ImportOrder c, Order? order) => Decision.EmitAll(new Orders(c.Count).Events(c.Number));

    public static Decision Handle(AddNote c, Diary? diary) => Decision.Emit(c.Note);
}

[Projection("orders")]
public class OrderViews : IDocumentProjection<OrderView>, IIndexedProjection<OrderView>
{
    public void DeclareIndexes(DocumentIndexes<OrderView> indexes)
    {
        indexes.By(o => o.Customer).ThenByDescending(o => o.Number);
        indexes.ByEach(o => o.Labels);
        indexes.ByWords(o => o.Title);
    }

    public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is OrderPlaced or ItemAdded or OrderShipped ? [projected.Recorded.Stream.Value] : [];

    public OrderView? Apply(string key, OrderView? document, ProjectedEvent projected) => projected.Body switch
    {
        OrderPlaced placed => OrderView.Of(key, placed),
        ItemAdded added => document?.Apply(added),
        OrderShipped shipped => document?.Apply(shipped),
        _ => document,
    };
}

[Projection("orders", Version = 2)]
public sealed class RebuiltOrderViews : OrderViews;

/// <summary>A book on PostgreSQL with the default options. Its queries are current.</summary>
internal sealed class DaybookOrders(Book book, string database, Orders orders) : IOrderStore
{
    private readonly IReadModel<OrderView> _views = book.ReadModel<OrderView>();

    public IReadOnlyDictionary<string, Func<int, Task<object?>>> Reads => new Dictionary<string, Func<int, Task<object?>>>
    {
        ["document"] = async number => await _views.GetAsync(Orders.Stream(number)),
        ["page"] = number => PageAsync(OfCustomer(orders.Customer(number))),
        ["history"] = async number => await book.Streams.ReadAsync(StreamId.For("diary", orders.Diary(number)))
            .Select(recorded => recorded.Deserialize()).ToListAsync(),
        ["indexed-count"] = async number => await OfCustomer(orders.Customer(number)).CountAsync(),
        ["indexed-sum"] = async number => await OfCustomer(orders.Customer(number)).SumAsync(o => o.Cents),
        ["count"] = async number => await InRegion(Orders.Region(number)).CountAsync(),
        ["search"] = number => PageAsync(_views.Query().Search(orders.Word(number), o => o.Title)),
        ["contains"] = number => PageAsync(WithLabel(orders.Label(number))),
        ["group"] = async _ => (await _views.Query().GroupBy(o => o.Region)
            .SelectAsync(g => new RegionTotal { Region = g.Key, Count = g.Count(), Cents = g.Sum(o => o.Cents) }))
            .OrderBy(total => total.Region, StringComparer.Ordinal).ToList(),
    };

    public static async Task<DaybookOrders> OpenAsync(string database, Orders orders, int partitions) =>
        new(await NewBook(database, partitions).AddProjection<OrderViews, OrderView>().OpenAsync(), database, orders);

    public async Task ImportAsync()
    {
        await ClosedLoop.RepeatAsync(clients: 1000, orders.Count, async each =>
        {
            var number = (int)each;
            BenchmarkBook.Accepted(await book.SendAsync(new ImportOrder($"{number}", number, orders.Count), BenchmarkBook.NewId()));
            if (Math.DivRem(number, Orders.NoteEvery) is (var note, 0))
                BenchmarkBook.Accepted(await book.SendAsync(new AddNote(orders.Diary(note), orders.Note(note)), BenchmarkBook.NewId()));
        });
        await book.Projections.EnsureCaughtUpAsync("orders");
    }

    /// <summary>Restarts with a new version, which readers wait for as they do in Marten. A rebuild beside the old one is throttled.
    /// </summary>
    public async Task RebuildAsync()
    {
        Position[] ends = [.. book.Partitions.Select(each => new Position(each.Partition, each.Head!.Value.Plus(-1)))];
        await book.DisposeAsync();
        await using var next = await NewBook(database, ends.Length).AddProjection<RebuiltOrderViews, OrderView>().OpenAsync();
        await Task.WhenAll(ends.Select(end => next.Projections.WaitForAsync("orders", end).AsTask()));
        if (await next.ReadModel<OrderView>().GetAsync(Orders.Stream(orders.Count - 1)) is not { IsShipped: true })
            throw new InvalidOperationException("The rebuild lacks the last order.");
    }

    public ValueTask DisposeAsync() => book.DisposeAsync();

    private static DaybookBuilder NewBook(string database, int partitions) =>
        new DaybookBuilder().UsePostgres(database).AddHandlers(typeof(OrderHandlers)).Configure(options => options.Partitions = partitions);

    private static async Task<object?> PageAsync(DocumentQuery<OrderView> query) =>
        (await query.OrderByDescending(o => o.Number).PageAsync(20)).Items.Select(item => item.Value).ToList();

    private DocumentQuery<OrderView> OfCustomer(string customer) => _views.Query().Where(o => o.Customer == customer);

    private DocumentQuery<OrderView> InRegion(string region) => _views.Query().Where(o => o.Region == region);

    private DocumentQuery<OrderView> WithLabel(string label) => _views.Query().Where(o => o.Labels.Contains(label));
}
