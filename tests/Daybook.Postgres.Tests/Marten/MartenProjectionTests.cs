using Daybook.Marten;
using Daybook.Postgres.Tests.Builds;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Testing.Projections;
using Marten;

namespace Daybook.Postgres.Tests.Marten;

[Collection(BuildsCollection.Name)]
public sealed class MartenProjectionTests(SharedPostgres postgres)
{
    private static readonly DateTimeOffset s_day = new(2026, 12, 21, 0, 0, 0, TimeSpan.Zero);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task F8_documents_are_committed_with_the_checkpoint_or_not_at_all()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var writer = sinks.Open(database).Writer(new Customers());
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, Buy("amy", 1), Buy("amy", 2)));
        await writer.ApplyAsync(Batches.Of(0, Buy("amy", 1), Buy("amy", 2)));                                // comes again
        await writer.ApplyAsync(Batches.Of(1, Buy("amy", 2), new Left("amy"), Buy("amy", 4), Buy("bob", 8))); // comes again in part

        var poison = await Assert.ThrowsAsync<PoisonEventException>(
            () => writer.ApplyAsync(Batches.Of(5, Buy("bob", 16), "unknown")).AsTask());
        await writer.StartAsync(default, new Epoch(2));
        var stale = await Assert.ThrowsAsync<DaybookException>(() => writer.ApplyAsync(Batches.Of(5, Buy("bob", 32))).AsTask());

        Assert.Equal(new JournalOffset(6), poison.Recorded.Position.Offset);
        Assert.Equal(ErrorCode.StaleEpoch, stale.Code);
        await using var store = Reader(database);
        await using var session = store.QuerySession();
        Assert.Equal([new Customer("amy", "Rome", 4, s_day), new Customer("bob", "Rome", 8, s_day)],
            await session.Query<Customer>().OrderBy(c => c.Id).ToListAsync());
        Assert.Equal(2, (await session.LoadAsync<City>("Rome"))!.Customers);
        Assert.Equal(new JournalOffset(5), await writer.StartAsync(default, new Epoch(2)));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Partitions_that_change_one_document_at_the_same_time_lose_nothing()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var writer = sinks.Open(database).Writer(new Customers());

        await Task.WhenAll(Enumerable.Range(0, 3).Select(async partition =>
        {
            await writer.StartAsync(new PartitionId(partition), new Epoch(1));
            for (var i = 0; i < 10; i++)
                await writer.ApplyAsync(Batches.Of(partition, 1, i, Buy("amy", 1)));
        }));

        await using var store = Reader(database);
        Assert.Equal(30, await SpentAsync(store, "amy"));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Documents_are_verified_rebuilt_beside_the_old_ones_and_dropped()
    {
        var database = await postgres.DatabaseAsync();
        var feed = new MemoryEventFeed(default);
        await using var node = await Node.StartAsync(database, [feed], sink => sink.Writer(new Customers()));
        for (var i = 0; i < 30; i++)
            feed.Append("s", Buy($"c{i % 10}", i));
        feed.Append("s", Buy("c9", 0) with { City = "Oslo" });
        await node.AppliedAsync(feed.Append("s", new Left("c9")), "customers");
        Assert.Contains("10 rows compared", await node.DoAsync("verify customers"), StringComparison.Ordinal);
        await Sql.ExecuteAsync(database,
            "update daybook_customers_v1_b1.mt_doc_customer set data = jsonb_set(data, '{Spent}', '-1') where id = 'c3'");

        var (code, found, _) = await Node.TryAsync(database, "verify customers");
        await using var store = Reader(database);
        var damaged = await SpentAsync(store, "c3");
        await node.DoAsync("rebuild customers");

        Assert.Equal(1, code);
        Assert.Contains("key:     customer/c3\n", found, StringComparison.Ordinal);
        Assert.Equal(-1, damaged);
        Assert.Equal(3 + 13 + 23, await SpentAsync(store, "c3")); // the same reader, now on the new build
        await node.DoAsync("drop customers --build 1");
        Assert.Equal("daybook_customers_v1 daybook_customers_v1_b4", await Sql.QueryAsync(
            database, "select nspname from pg_namespace where nspname like 'daybook_%' order by 1")); // 2 and 3 were for the comparisons
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Readers_use_the_indexes_of_the_documents()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        await sinks.Open(database).Writer(new Customers()).StartAsync(default, new Epoch(1));
        await using var store = Reader(database);
        await using var session = store.QuerySession();
        await Sql.ExecuteAsync(database,
            "alter database " + new Npgsql.NpgsqlConnectionStringBuilder(database).Database + " set enable_seqscan = off");

        var byTime = await session.Query<Customer>().Where(c => c.Last > s_day).ExplainAsync();

        Assert.Contains("Index", byTime!.NodeType, StringComparison.Ordinal);
    }

    [Fact]
    public void Projection_without_documents_is_refused()
    {
        var refused = Assert.Throws<DaybookException>(() => new StoreOptions().ReadProjection(new Nothing()));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("Nothing configures no document type", refused.Message, StringComparison.Ordinal);
    }

    private static Bought Buy(string customer, decimal total) => new(customer, "Rome", total, s_day);

    private static DocumentStore Reader(string database) => DocumentStore.For(options =>
    {
        options.Connection(database);
        options.ReadProjection(new Customers());
    });

    private static async Task<decimal> SpentAsync(DocumentStore store, string id)
    {
        await using var session = store.QuerySession();
        return (await session.LoadAsync<Customer>(id))!.Spent;
    }

    [Projection("nothing")]
    private sealed class Nothing : MartenProjection
    {
        protected override void Configure(StoreOptions options)
        {
        }

        protected override Task ApplyAsync(IDocumentOperations operations, ProjectedEvent projected, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }
}
