using System.Linq.Expressions;
using JasperFx.Events;
using JasperFx.Events.Projections;
using Marten;
using Marten.Linq;
using Marten.Linq.MatchesSql;
using Npgsql;
using Weasel.Postgresql.Tables;

namespace Daybook.Peers.Everyday;

/// <summary>The page, as a compiled query.</summary>
public sealed class OrdersOfCustomer : ICompiledListQuery<OrderView>
{
    public string Customer { get; set; } = "";

    public Expression<Func<IMartenQueryable<OrderView>, IEnumerable<OrderView>>> QueryIs() =>
        views => views.Where(o => o.Customer == Customer).OrderByDescending(o => o.Number).Take(20);
}

/// <summary>Marten with quick appends, an inline snapshot, prepared statements, and indexes for the same queries.</summary>
internal sealed class MartenOrders(DocumentStore store, Orders orders) : IOrderStore
{
    private const int OrdersPerCommit = 400;

    public IReadOnlyDictionary<string, Func<int, Task<object?>>> Reads => new Dictionary<string, Func<int, Task<object?>>>
    {
        ["document"] = number => ReadAsync(session => session.LoadAsync<OrderView>(Orders.Stream(number))),
        ["page"] = number => ReadAsync(session => session.QueryAsync(new OrdersOfCustomer { Customer = orders.Customer(number) })),
        ["history"] = number => ReadAsync(async session =>
            (await session.Events.FetchStreamAsync($"diary/{orders.Diary(number)}")).Select(e => e.Data).ToList()),
        ["indexed-count"] = number => ReadAsync(session => OfCustomer(session, orders.Customer(number)).CountAsync()),
        ["indexed-sum"] = number => ReadAsync(session => OfCustomer(session, orders.Customer(number)).SumAsync(o => o.Cents)),
        ["count"] = number => ReadAsync(session => InRegion(session, Orders.Region(number)).CountAsync()),
        ["search"] = number => ReadAsync(session => PageAsync(WithWord(session, orders.Word(number)))),
        ["contains"] = number => ReadAsync(session => PageAsync(WithLabel(session, orders.Label(number)))),
        ["group"] = _ => ReadAsync(async session => (await session.Query<OrderView>().GroupBy(o => o.Region)
            .Select(g => new RegionTotal { Region = g.Key, Count = g.Count(), Cents = g.Sum(o => o.Cents) }).ToListAsync())
            .OrderBy(total => total.Region, StringComparer.Ordinal).ToList()),
    };

    public static async Task<MartenOrders> OpenAsync(string database, Orders orders)
    {
        var connection = new NpgsqlConnectionStringBuilder(database)
        {
            MaxPoolSize = 32,
            MaxAutoPrepare = 50,
            AutoPrepareMinUsages = 2,
            NoResetOnClose = true,
            CommandTimeout = 600,
        };
        var store = DocumentStore.For(options =>
        {
            options.Connection(connection.ConnectionString);
            options.Events.StreamIdentity = StreamIdentity.AsString;
            options.Events.AppendMode = EventAppendMode.Quick;
            options.Events.AddEventType<Noted>();
            options.Projections.Snapshot<OrderView>(SnapshotLifecycle.Inline);
            options.Schema.For<OrderView>().Index([o => o.Customer, o => o.Number]).FullTextIndex(o => o.Title)
                .Duplicate(o => o.Labels, configure: index => index.Method = IndexMethod.gin);
        });
        await store.Storage.ApplyAllConfiguredChangesToDatabaseAsync();
        return new(store, orders);
    }

    /// <summary>A second writer stores the notes, which would otherwise conflict between concurrent commits.</summary>
    public Task ImportAsync() => Task.WhenAll(
        Parallel.ForEachAsync(Enumerable.Range(0, orders.Count).Chunk(OrdersPerCommit), (numbers, _) =>
            WriteAsync(numbers, (session, number) => session.Events.StartStream<OrderView>(Orders.Stream(number), orders.Events(number)))),
        Parallel.ForEachAsync(
            Enumerable.Range(0, orders.Count / Orders.NoteEvery).Chunk(OrdersPerCommit / Orders.NoteEvery),
            new ParallelOptions { MaxDegreeOfParallelism = 1 },
            (notes, _) => WriteAsync(notes, (session, note) => session.Events.Append($"diary/{orders.Diary(note)}", orders.Note(note)))));

    public async Task RebuildAsync()
    {
        using var daemon = await store.BuildProjectionDaemonAsync();
        await daemon.RebuildProjectionAsync<OrderView>(TimeSpan.FromHours(1), CancellationToken.None);
    }

    public ValueTask DisposeAsync() => store.DisposeAsync();

    private static IQueryable<OrderView> OfCustomer(IQuerySession session, string customer) =>
        session.Query<OrderView>().Where(o => o.Customer == customer);

    private static IQueryable<OrderView> InRegion(IQuerySession session, string region) =>
        session.Query<OrderView>().Where(o => o.Region == region);

    private static IQueryable<OrderView> WithWord(IQuerySession session, string word) =>
        session.Query<OrderView>().Where(o => o.PlainTextSearch(word));

    /// <summary>Marten's own SQL for <c>Contains</c> cannot use the index of the column.</summary>
    private static IQueryable<OrderView> WithLabel(IQuerySession session, string label) =>
        session.Query<OrderView>().Where(o => o.MatchesSql("labels @> array[?]::varchar[]", label));

    private static Task<IReadOnlyList<OrderView>> PageAsync(IQueryable<OrderView> query) =>
        query.OrderByDescending(o => o.Number).Take(20).ToListAsync();

    private async Task<object?> ReadAsync<T>(Func<IQuerySession, Task<T>> read)
    {
        await using var session = store.QuerySession();
        return await read(session);
    }

    private async ValueTask WriteAsync(int[] numbers, Action<IDocumentSession, int> write)
    {
        await using var session = store.LightweightSession();
        foreach (var number in numbers)
            write(session, number);
        await session.SaveChangesAsync();
    }
}
