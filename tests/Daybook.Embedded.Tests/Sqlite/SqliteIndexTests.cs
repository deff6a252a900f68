using System.Globalization;
using System.Text;
using Daybook.Embedded.Sqlite;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Microsoft.Data.Sqlite;
using SQLitePCL;
using Xunit.Abstractions;

namespace Daybook.Embedded.Tests.Sqlite;

public sealed class SqliteIndexTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly SqliteBooks _books = new();

    private string IndexTables => _books.Query("SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'daybook_index_*'");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _books.DisposeAsync();

    [Fact]
    public async Task Page_reads_as_much_of_a_large_table_as_of_a_small_one()
    {
        var large = Tier.Size(12_000, 1_000_000);
        await WriteAsync(_books.Sink, new Indexed(), Enumerable.Range(0, 1000).Select(Numbered));
        var small = await CostsAsync(1000);
        await WriteAsync(_books.Sink, new Indexed(), Enumerable.Range(1000, large - 1000).Select(Numbered));
        var costs = await CostsAsync(large);

        output.WriteLine($"pages of the file with 1000: {string.Join(' ', small)}; with {large}: {string.Join(' ', costs)}");
        // The trees grow from two levels to four or five, and the pages of a lookup with them.
        Assert.All(small.Zip(costs), cost => Assert.InRange(cost.Second, 1, 3 * cost.First));
    }

    [Fact]
    public async Task Index_is_added_in_steps_while_documents_change_and_is_removed_again()
    {
        await WriteAsync(_books.Sink, new Plain(), Enumerable.Range(0, 3000).Select(Numbered));
        await using (var sink = _books.Open())
        {
            await WriteAsync(sink, new Indexed(), [Numbered(1) with { At = s_start.AddYears(2) }, Numbered(999) with { State = -1 }]);
            Assert.Equal("1 2999", await NewestAsync(sink));
            await IndexedAsync(sink);
            Assert.Equal("1 2999", await NewestAsync(sink));
            Assert.InRange(await CostAsync(sink, () => NewestAsync(sink)), 1, 60);
            Assert.Equal(2999, await sink.ReadModel(new Indexed()).Query().Where(o => o.At >= s_start).CountAsync());
            Assert.Empty(await sink.VerifyAsync());
        }

        await WriteAsync(_books.Sink, new Plain(), []);
        await IndexedAsync(_books.Sink);
        Assert.Equal("", IndexTables);
    }

    [Fact]
    public async Task Writes_of_a_release_without_indexes_are_found_and_leave_no_values_behind()
    {
        await WriteAsync(_books.Sink, new Indexed(), Enumerable.Range(0, 4).Select(Numbered));
        var json = """{"Id":"0","State":0,"Customer":0,"At":"2030-01-01T00:00:00Z"}""";
        _books.Sql($"INSERT INTO projection_orders_v1 VALUES ('0', '{json}', {SqliteChecksum.Of("0", Encoding.UTF8.GetBytes(json))}) " +
            "ON CONFLICT DO UPDATE SET document = excluded.document, checksum = excluded.checksum; " +
            "DELETE FROM projection_orders_v1 WHERE key LIKE '%3'");
        var entries = $"SELECT count(*) || ' of ' || count(entry) FROM {IndexTables.Split(' ')[0]}";
        Assert.Equal("3 of 2", _books.Query(entries));

        Assert.Equal("0 2", await NewestAsync(_books.Sink));
        await IndexedAsync(_books.Sink);
        Assert.Equal(("3 of 3", "0 2"), (_books.Query(entries), await NewestAsync(_books.Sink)));
    }

    [Fact]
    public async Task Indexes_of_words_and_elements_are_built_and_follow_a_release_without_them()
    {
        await WriteAsync(_books.Sink, new Plain(), Enumerable.Range(0, 6000).Select(i => Numbered(i) with { Parts = [i, i + 1] }));
        await using var sink = _books.Open();
        await WriteAsync(sink, new Searched(), []);
        await IndexedAsync(sink);
        var json = """{"Id":"1234 Étoile","State":0,"Customer":0,"At":"2030-01-01T00:00:00Z","Parts":[1234]}""";
        _books.Sql($"UPDATE projection_orders_v1 SET document = '{json}', " +
            $"checksum = {SqliteChecksum.Of("0", Encoding.UTF8.GetBytes(json))} WHERE key = '0'");
        var all = sink.ReadModel(new Searched()).Query();
        static async Task ExpectAsync(string keys, DocumentQuery<Order> query) =>
            Assert.Equal(keys, string.Join(' ', (await query.PageAsync(9)).Items.Select(item => item.Key)));
        async Task FindAsync()
        {
            await ExpectAsync("0 1234", all.Search("1234", o => o.Id));
            await ExpectAsync("0", all.Search("eto 123", o => o.Id));
            await ExpectAsync("0 1233 1234", all.Where(o => o.Parts!.Contains(1234)));
        }

        await FindAsync();
        await IndexedAsync(sink);

        Assert.InRange(await CostAsync(sink, FindAsync), 1, 150);
        await WriteAsync(sink, new Searched(), [Numbered(0)]);
        await ExpectAsync("1234", all.Search("1234", o => o.Id));
    }

    [Fact]
    public async Task Damaged_document_fails_queries_instead_of_missing_from_them()
    {
        await WriteAsync(_books.Sink, new Plain(), Enumerable.Range(0, 4).Select(Numbered));
        _books.Sql("UPDATE projection_orders_v1 SET checksum = 0 WHERE key = '0'");
        await using var sink = _books.Open();
        await WriteAsync(sink, new Indexed(), []);

        Assert.Equal(ErrorCode.Corrupted, (await Assert.ThrowsAsync<DaybookException>(() => NewestAsync(sink))).Code);
    }

    [Fact]
    public async Task Indexes_of_an_outdated_version_are_dropped_with_it()
    {
        await WriteAsync(_books.Sink, new Indexed(), [Numbered(0)]);
        await WriteAsync(_books.Sink, new Second(), [Numbered(0)]);
        Assert.NotEqual("", IndexTables);

        await _books.Sink.Writer(new Second()).CaughtUpAsync(default, new Epoch(1));

        Assert.Equal("", IndexTables);
    }

    [Fact]
    public void Index_that_no_query_could_use_is_rejected_by_every_sink()
    {
        foreach (var sink in new IProjectionSink[] { _books.Sink, new MemoryProjections() })
        {
            var error = Assert.Throws<DaybookException>(() => sink.Writer(new ByYear()));
            Assert.Contains("'o => o.At.Year' of Order cannot be indexed", error.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>The first page and the one after it, for each kind of query.</summary>
    private async Task<List<int>> CostsAsync(int count)
    {
        var (model, middle, costs) = (_books.Sink.ReadModel(new Indexed()), s_start.AddSeconds(count / 2), new List<int>());
        int[] states = [0, 2];
        DocumentQuery<Order>[] queries =
        [
            model.Query().OrderByDescending(o => o.At), model.Query().Where(o => o.At > middle).OrderBy(o => o.At),
            model.Query("@tenant:north/").OrderByDescending(o => o.At), model.Query().Where(o => o.Customer == 1),
            model.Query().OrderBy(o => o.Customer), model.Query().Where(o => states.Contains(o.State)).OrderByDescending(o => o.At),
        ];
        foreach (var query in queries)
        {
            var cursor = (await query.PageAsync(count < 10_000 ? 50 : 1000)).Next;
            costs.Add(await CostAsync(_books.Sink, async () => Assert.Equal(20, (await query.PageAsync(20)).Items.Count)));
            costs.Add(await CostAsync(_books.Sink, async () => Assert.Equal(20, (await query.PageAsync(20, cursor)).Items.Count)));
        }
        return costs;
    }

    /// <summary>How many pages of the file SQLite looks at. A scan would use a second connection.</summary>
    private static async Task<int> CostAsync(SqliteProjections sink, Func<Task> query)
    {
        SqliteSession[] sessions = [sink.Database.Rent(), sink.Database.Rent()];
        int Take() => sessions.Sum(session => new[] { raw.SQLITE_DBSTATUS_CACHE_HIT, raw.SQLITE_DBSTATUS_CACHE_MISS }.Sum(counter =>
        {
            SqliteException.ThrowExceptionForRC(raw.sqlite3_db_status(session.Handle, counter, out var pages, out _, 1), session.Handle);
            return pages;
        }));
        Array.ForEach(sessions, sink.Database.Return);
        await query();
        Take();
        await query();
        return Take();
    }

    private static async Task<string> NewestAsync(SqliteProjections sink) => string.Join(' ',
        (await sink.ReadModel(new Indexed()).Query().OrderByDescending(o => o.At).PageAsync(2)).Items.Select(item => item.Value.Id));

    private static Task IndexedAsync(SqliteProjections sink) => sink.Database.Jobs.IdleAsync().AsTask();

    private static Order Numbered(int i) => new(i.ToString(CultureInfo.InvariantCulture), i % 3, i % 4, s_start.AddSeconds(i));

    /// <summary>Orders whose ids end in 7 belong to a tenant.</summary>
    private static async Task WriteAsync(SqliteProjections sink, Plain code, IEnumerable<Order> orders)
    {
        var writer = sink.Writer(code);
        var next = (await writer.StartAsync(default, new Epoch(1))).Value;
        foreach (var chunk in orders.Chunk(5000))
        {
            var batch = SqliteBooks.Batch(next, [.. chunk]);
            var events = batch.Events.Select(e =>
                ((Order)e.Body).Id[^1] == '7' ? e with { Recorded = e.Recorded with { Stream = new("order/@tenant:north/1") } } : e);
            await writer.ApplyAsync(batch with { Events = [.. events] });
            next = batch.Next.Value;
        }
    }

    private sealed record Order(string Id, int State, int Customer, DateTimeOffset At, int[]? Parts = null);

    [Projection("orders")]
    private class Plain : IDocumentProjection<Order>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [((Order)projected.Body).Id];

        public Order? Apply(string key, Order? document, ProjectedEvent projected) =>
            projected.Body is Order { State: >= 0 } kept ? kept : null;
    }

    [Projection("orders")]
    private sealed class Indexed : Plain, IIndexedProjection<Order>
    {
        public void DeclareIndexes(DocumentIndexes<Order> indexes)
        {
            indexes.ByDescending(o => o.At);
            indexes.By(o => o.Customer);
            indexes.By(o => o.State).ThenByDescending(o => o.At);
        }
    }

    [Projection("orders")]
    private sealed class Searched : Plain, IIndexedProjection<Order>
    {
        public void DeclareIndexes(DocumentIndexes<Order> indexes)
        {
            indexes.ByWords(o => o.Id);
            indexes.ByEach(o => o.Parts);
        }
    }

    [Projection("orders", Version = 2)]
    private sealed class Second : Plain;

    [Projection("orders")]
    private sealed class ByYear : Plain, IIndexedProjection<Order>
    {
        public void DeclareIndexes(DocumentIndexes<Order> indexes) => indexes.By(o => o.At.Year);
    }
}
