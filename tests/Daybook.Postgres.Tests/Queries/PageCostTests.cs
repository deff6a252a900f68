using System.Text.Json;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Daybook.Servers.Debian;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit.Abstractions;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Counts the rows that the server's own plans read.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class PageCostTests(SharedPostgres postgres, ITestOutputHelper output)
{
    private const int Size = 20;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Page_reads_a_few_rows_for_each_that_it_returns_however_large_the_table()
    {
        await using var sinks = new Sinks();
        var (database, count) = (await postgres.DatabaseAsync(), Tier.Size(20_000, 1_000_000));
        await sinks.Open(database).Writer(new Sales()).StartAsync(default, new Epoch(1));
        await Sales.FillAsync(database, 0, count);
        var sink = sinks.Open(database);
        var model = new Explained((PostgresReadModel<Sale>)sink.ReadModel(new Sales(Declare)), database);
        await new IndexKeeper(sink, TimeProvider.System, NullLogger.Instance).RoundAsync(default);

        var costly = new List<string>();
        foreach (var prefix in new[] { "", "@tenant:large/", "@tenant:t2/" })
        {
            foreach (var (name, query) in Queries(model.Query(prefix), Sales.Start.AddSeconds(count / 2)))
            {
                foreach (var cursor in new[] { null, (await query.PageAsync(prefix.Length == 0 ? 1000 : 150)).Next! })
                {
                    Assert.Equal(Size, (await query.PageAsync(Size, cursor)).Items.Count);
                    output.WriteLine($"{prefix} {name}, later: {cursor is not null}: {model.Rows} rows, {model.Buffers} buffers");
                    // The server may prefer the index of times and skip the other four states.
                    if (model.Rows > 20 * Size || model.Buffers > 15 * Size)
                        costly.Add($"{prefix} {name}: {model.Plan}");
                }
            }
        }
        Assert.True(costly.Count == 0, string.Join('\n', costly));
    }

    private static void Declare(DocumentIndexes<Sale> indexes)
    {
        indexes.ByDescending(o => o.At);
        indexes.By(o => o.Buyer);
        indexes.By(o => o.State).ThenByDescending(o => o.At);
        indexes.By(o => o.Note);
    }

    private static (string Name, DocumentQuery<Sale> Query)[] Queries(DocumentQuery<Sale> all, DateTimeOffset middle)
    {
        var (states, buyer) = (new[] { 1, 3 }, new BuyerId(3));
        return
        [
            ("newest", all.OrderByDescending(o => o.At)), ("oldest since", all.Where(o => o.At > middle).OrderBy(o => o.At)),
            ("typed id", all.Where(o => o.Buyer == buyer)), ("ties", all.OrderBy(o => o.State).ThenByDescending(o => o.At)),
            ("state", all.Where(o => o.State == 2).OrderByDescending(o => o.At)),
            ("list", all.Where(o => states.Contains(o.State)).OrderByDescending(o => o.At)),
            ("start", all.Where(o => o.Note.StartsWith('a') || o.Note.StartsWith('c')).OrderBy(o => o.Note)),
        ];
    }

    private sealed class Explained(PostgresReadModel<Sale> inner, string database) : IQueryableReadModel<Sale>
    {
        public JsonSerializerOptions Json => inner.Json;

        public bool SupportsChoices => true;

        internal JsonElement Plan { get; private set; }

        internal double Rows => RowsOf(Plan);

        internal double Buffers => Number(Plan, "Shared Hit Blocks") + Number(Plan, "Shared Read Blocks");

        public ValueTask<Sale?> GetAsync(string key, CancellationToken cancellationToken = default) =>
            inner.GetAsync(key, cancellationToken);

        public IAsyncEnumerable<KeyValuePair<string, Sale>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            limit == 0 ? inner.QueryAsync(from, descending, 0, cancellationToken)
                : throw new InvalidOperationException("The query scans.");

        public async ValueTask<IReadOnlyList<(QueryPosition Position, Sale Document)>> FindAsync(
            QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
        {
            await using var connection = await Sql.ConnectAsync(database);
            await using var command = connection.CreateCommand();
            (await inner.StatementAsync(plan, cancellationToken))(command).Find(after, limit);
            command.CommandText = "explain (analyze, buffers, timing off, format json) " + command.CommandText;
            Plan = JsonElement.Parse((string)(await command.ExecuteScalarAsync(cancellationToken))!)[0].GetProperty(nameof(Plan));
            return await inner.FindAsync(plan, after, limit, cancellationToken);
        }

        private static double RowsOf(JsonElement node) => node.TryGetProperty("Relation Name", out _)
            ? (Number(node, "Actual Rows") + Number(node, "Rows Removed by Filter")) * Number(node, "Actual Loops")
            : node.TryGetProperty("Plans", out var parts) ? parts.EnumerateArray().Sum(RowsOf) : 0;

        private static double Number(JsonElement node, string name) => node.TryGetProperty(name, out var value) ? value.GetDouble() : 0;
    }
}
