using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Embedded.Sqlite;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Queries;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Projections.Queries;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Every sink answers as LINQ does on the deserialized documents, also while it serves those of a previous version.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class GeneratedQueryTests(SharedPostgres postgres) : IAsyncLifetime
{
    private const string Previous = "previous version";

    private static readonly Comparer<object?> s_nullsLast = Comparer<object?>.Create((x, y) =>
        x is null || y is null ? (x is null).CompareTo(y is null)
        : x is string text ? string.CompareOrdinal(text, (string)y) : Comparer<object>.Default.Compare(x, y));

    private readonly TemporaryFolder _folder = new();
    private readonly Sinks _sinks = new();
    private readonly BillGenerator _generator = new(seed: 1);
    private SqliteProjections? _sqlite;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _sinks.DisposeAsync();
        if (_sqlite is not null)
            await _sqlite.DisposeAsync();
        _folder.Dispose();
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("memory"), InlineData("SQLite"), InlineData("PostgreSQL"), InlineData(Previous)]
    public async Task Generated_queries_agree_with_LINQ(string sink)
    {
        var (model, bills) = await FillAsync(sink, 40);
        for (var i = 0; i < Tier.Size(120, 3000); i++)
        {
            var ((condition, holds), key, number) = (_generator.Condition(), _generator.SortKey(), _generator.Number());
            var (query, matches, isDescending) = (model.Query().Where(condition), bills.Where(holds).ToList(), _generator.Any(false, true));
            var sorted = isDescending
                ? matches.OrderByDescending(BillGenerator.Guarded(key), s_nullsLast)
                : matches.OrderBy(BillGenerator.Guarded(key), s_nullsLast);

            var found = await IdsAsync(isDescending ? query.OrderByDescending(key) : query.OrderBy(key));

            var what = $"{condition} by {key}, sum of {number}";
            var sum = matches.Sum(BillGenerator.Guarded(number));
            Assert.Equal(
                $"{string.Join(' ', sorted.Select(bill => bill.Id))}; {matches.Count}; {sum:F1}; {what}",
                $"{string.Join(' ', found)}; {await query.CountAsync()}; {await query.SumAsync(number):F1}; {what}");
        }
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("SQLite"), InlineData("PostgreSQL")]
    public async Task Long_list_is_one_comparison(string sink)
    {
        var (model, bills) = await FillAsync(sink, 10_000);
        var (ids, twice) = (Enumerable.Range(9000, 9000).ToHashSet(), Enumerable.Range(19_000, 9000).ToHashSet());
        Expression<Func<Bill, bool>>[] conditions =
        [
            o => ids.Contains(o.Id), o => !ids.Contains(o.Id), o => ids.Contains(o.Id) || o.Twice < 9,
            o => (ids.Contains(o.Id) && o.IsArchived) || o.Twice < 9, o => (!ids.Contains(o.Id) && o.IsArchived) || o.Twice < 9,
            o => ids.Contains(o.Rank) && !twice.Contains(o.Twice),
        ];
        foreach (var condition in conditions)
        {
            Assert.Equal(bills.Count(condition.Compile()), await model.Query().Where(condition).CountAsync());
            if (model is not PostgresReadModel<Bill> inPostgres)
                continue;
            var statement = new Statement(inPostgres); // both sinks find their lists with the same code
            await statement.Query().Where(condition).PageAsync(1);
            Assert.InRange(statement.Text.Split([" and ", " or "], StringSplitOptions.None).Length, 1, 10);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cast_in_SQL_selects_only_documents_of_that_type()
    {
        var (model, bills) = await FillAsync("PostgreSQL", 40);

        var cards = model.InPostgres().Where(o => ((Card)o.Payment!).Number, Comparison.NotEqual, 1L);
        var vouchers = model.InPostgres().Where(o => ((Voucher)o.Payment!).Note, Comparison.Equal, null);

        Assert.Equal(bills.Count(bill => bill.Payment is Card { Number: not 1 }), await cards.CountAsync());
        Assert.Equal(bills.Count(bill => bill.Payment is Voucher { Note: null }), await vouchers.CountAsync());
        Assert.Equal(bills.OrderBy(bill => (bill.Payment as Card)?.Number ?? long.MaxValue),
            (await model.InPostgres().OrderBy(o => ((Card)o.Payment!).Number).ToListAsync()).Select(row => row.Value));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task SQL_on_a_previous_version_sees_the_defaults_of_new_members()
    {
        var bills = (await FillAsync(Previous, 10)).Model.InPostgres().Where($"key >= {"00004"} -- a comment ends with its condition");

        Assert.Equal(6, await bills.Where(o => o.IsArchived, Comparison.Equal, false).CountAsync());
        Assert.Equal([9, 8], await bills.OrderBy(o => o.Twice, descending: true).Take(2).Select(row => row.Value.Id).ToListAsync());
    }

    private static async Task<List<int>> IdsAsync(DocumentQuery<Bill> query)
    {
        var page = await query.PageAsync(15);
        var ids = page.Items.Select(item => item.Value.Id).ToList();
        while (page.Next is not null && ids.Count < 100)
            ids.AddRange((page = await query.PageAsync(15, page.Next)).Items.Select(item => item.Value.Id));
        return ids;
    }

    private async Task<(IReadModel<Bill> Model, List<Bill> Bills)> FillAsync(string name, int count)
    {
        IProjectionSink sink = name switch
        {
            "memory" => new MemoryProjections(),
            "SQLite" => _sqlite = new SqliteProjections(new() { Path = _folder["bills.db"] }),
            _ => _sinks.Open(await postgres.DatabaseAsync()),
        };
        var bills = Enumerable.Range(0, count).Select(_generator.Bill).ToList();
        var old = bills.ConvertAll(bill => new OldBill(bill.Id, bill.Payment));
        var writer = name == Previous ? sink.Writer(new OldBills()) : sink.Writer(new Bills());
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, name == Previous ? [.. old] : [.. bills]));
        await sink.Writer(new Bills()).StartAsync(default, new Epoch(1));
        return (sink.ReadModel(new Bills()), name == Previous ? JsonSerializer.SerializeToElement(old).Deserialize<List<Bill>>()! : bills);
    }

    /// <summary>Keeps the SQL of the last query, and finds nothing.</summary>
    private sealed class Statement(PostgresReadModel<Bill> inner) : IQueryableReadModel<Bill>
    {
        public JsonSerializerOptions Json => inner.Json;

        public bool SupportsChoices => true;

        internal string Text { get => field ?? throw new InvalidOperationException("No query was translated."); private set; }

        public ValueTask<Bill?> GetAsync(string key, CancellationToken cancellationToken = default) =>
            inner.GetAsync(key, cancellationToken);

        public IAsyncEnumerable<KeyValuePair<string, Bill>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            limit == 0 ? inner.QueryAsync(from, descending, 0, cancellationToken)
                : throw new InvalidOperationException("The query scans.");

        public async ValueTask<IReadOnlyList<(QueryPosition Position, Bill Document)>> FindAsync(
            QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default)
        {
            await using var command = new Npgsql.NpgsqlCommand();
            (await inner.StatementAsync(plan, cancellationToken))(command).Find(after, limit);
            Text = command.CommandText;
            return [];
        }
    }
}
