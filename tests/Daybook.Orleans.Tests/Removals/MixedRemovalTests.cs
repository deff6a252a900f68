using System.Net;
using Daybook.Core.Features;
using Daybook.Core.Tests.Refolds;
using Daybook.Embedded;
using Daybook.Marten;
using Daybook.Postgres;
using Daybook.Postgres.Tests.Refolds;
using Daybook.Servers.Debian;
using Daybook.Servers.Leaks;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Orleans.Tests.Removals;

/// <summary>
/// Commands, all four removals, retention and crashes, over every kind of projection. After each removal, the read models equal a plain
/// model, and no file, table or dashboard has a removed value.
/// </summary>
[Integration]
public sealed class MixedRemovalTests
{
    private readonly Clock _clock = new();
    private readonly HashSet<string> _sales = [];

    public static TheoryData<int> FolderSeeds => Tier.Range(1, 8, [1]);

    [Theory, MemberData(nameof(FolderSeeds))]
    public async Task Folder_and_its_dashboard_keep_no_removed_value(int seed)
    {
        using var folder = new TemporaryFolder();
        MarketProcess process = null!;
        MarketRun run = null!;
        run = new MarketRun(seed, OpenAsync)
        {
            Close = _ => process.DisposeAsync(),
            Restarted = ExpireAsync,
            CompareOthers = async (_, lines) =>
            {
                await process.ExpectEntitiesAsync(lines);
                await ExpectGoneAsync(run, lines, [process], search => Task.FromResult(search.InFolder(folder.Path)));
            },
        };

        await run.RunAsync(removals: Tier.Size(4, 8));

        async ValueTask<Book> OpenAsync()
        {
            _clock.Ahead += TimeSpan.FromDays(40);
            process = await MarketProcess.StartAsync(book => book.UseEmbedded(folder.Path),
                entities => entities.UseSqlite($"Data Source={folder["read-models.db"]};Pooling=false"), _clock);
            return process.Book;
        }
    }

    /// <summary>One replica makes all calls. It crashes by losing the database before it stops, and the other takes over. Table
    /// and Marten projections refuse removals once any event has expired, so a run has either those or expiry.</summary>
    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(1, true, true), InlineData(2, false, false), InlineData(3, true, false)]
    public async Task PostgreSQL_and_the_dashboards_of_two_replicas_keep_no_removed_value(int seed, bool spreads, bool expires)
    {
        await using var server = await PostgresServer.StartAsync();
        await using var proxy = FaultProxy.Start(server.Port);
        await using var direct = NpgsqlDataSource.Create(server.ConnectionString);
        await using var other = await StartAsync(server.ConnectionString);
        MarketProcess process = null!;
        MarketRun run = null!;
        run = new MarketRun(seed, OpenAsync)
        {
            Close = CrashAsync,
            Restarted = book => Task.WhenAll(ExpireAsync(book), ExpireAsync(other.Book)),
            CompareOthers = async (book, lines) =>
            {
                await other.ExpectEntitiesAsync(lines);
                await ExpectAsync(book, "takings_raw", "select id || '|' || amount from takings_raw", lines);
                await ExpectGoneAsync(run, lines, [process, other], search => InTablesAsync(search, direct));
                if (expires)
                    return;
                await ExpectAsync(book, "takings_table", "select id || '|' || amount from daybook.projection_takings_table", lines);
                await ExpectAsync(book, "takings_marten",
                    "select (document ->> 'Id') || '|' || (document ->> 'Amount') from daybook.projection_takings_marten", lines);
            },
        };

        await run.RunAsync(removals: 8);

        async ValueTask<Book> OpenAsync()
        {
            _clock.Ahead += TimeSpan.FromDays(expires ? 40 : 0);
            process = await StartAsync(new NpgsqlConnectionStringBuilder(server.ConnectionString) { Port = proxy.Port }.ConnectionString);
            return process.Book;
        }

        async ValueTask CrashAsync(Book book)
        {
            await proxy.RefuseConnectionsAsync();
            proxy.CutAll();
            var aborting = process.AbortAsync().AsTask();
            await Task.WhenAny(aborting, Task.Delay(TimeSpan.FromSeconds(10))); // its leases expire, but Orleans may wait for the database
            proxy.AcceptConnections();
            await aborting;
        }

        Task<MarketProcess> StartAsync(string database) =>
            MarketProcess.StartAsync(book => Register(book, database), entities => entities.UseNpgsql(database), _clock);

        DaybookBuilder Register(DaybookBuilder book, string database)
        {
            book.UsePostgres(database, options => options with { RequiresFsync = false }).AddRawProjection<TakingsRaw>().AddEventsTable()
                .OnReplicas(options =>
                {
                    options.SpreadPartitions = spreads;
                    options.Address = IPAddress.Loopback;
                });
            return expires ? book : book.AddTableProjection<TakingsTable, TakingsRow>().AddMartenProjection<TakingsDocuments>();
        }

        async Task ExpectAsync(Book book, string projection, string query, IReadOnlyList<SaleLine> lines)
        {
            await book.Projections.EnsureCaughtUpAsync(projection);
            await using var rows = direct.CreateCommand(
                $"select string_agg(line, ' ' order by line collate \"C\") from ({query}) q (line)");
            Assert.Equal(Takings.Of(lines), await rows.ExecuteScalarAsync() as string ?? "");
        }
    }

    private static async Task ExpireAsync(Book book) => await book.Expiry!.WorkAsync(rests: false, default);

    private static async Task InTablesAsync(LeakSearch search, NpgsqlDataSource database)
    {
        await using var list = database.CreateCommand("""
            select array_agg(format('%I.%I', schemaname, tablename)) from pg_tables
            where schemaname not in ('pg_catalog', 'information_schema')
            """);
        foreach (var table in (string[])(await list.ExecuteScalarAsync())!)
        {
            // The binary form of a row has the bytes of all its columns.
            await using var select = database.CreateCommand($"select record_send(whole_row) from {table} whole_row");
            try
            {
                await using var rows = await select.ExecuteReaderAsync();
                while (await rows.ReadAsync())
                    search.In($"table {table}", (byte[])rows[0]);
            }
            catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedTable)
            {
                // It was an earlier build.
            }
        }
    }

    /// <summary>The same search must find a value that stays, in the stores and in each dashboard.</summary>
    private async Task ExpectGoneAsync(
        MarketRun run, IReadOnlyList<SaleLine> lines, MarketProcess[] processes, Func<LeakSearch, Task> inStores)
    {
        _sales.UnionWith(lines.Where(each => each.Tenant != "busy").Select(each => $"{StreamId.TenantMark}{each.Tenant}/{each.Sale}"));
        var kept = lines.First(each => each.Tenant != "busy" && each.Sold.Note.StartsWith("secret", StringComparison.Ordinal)).Sold.Note;
        var events = await processes[0].Book.StoredEventsAsync().ToListAsync();
        var removed = new LeakSearch(run.Removed);
        foreach (var process in processes)
        {
            var shown = new LeakSearch(kept);
            await process.SearchAsync([removed, shown], ValuesOf);
            Assert.Contains("dashboard api/events", shown.Places);
        }
        var stored = new LeakSearch(kept);
        await inStores(stored);
        await inStores(removed);
        Assert.NotEmpty(stored.Places);
        Assert.True(removed.Places.Count == 0, $"One of {string.Join(' ', run.Removed)} is in {string.Join(", ", removed.Places)}.");

        IEnumerable<string> ValuesOf(string name) => name switch
        {
            "partition" => ["0", "1"],
            "stream" or "streams" => _sales.Select(key => $"sale/{key}"),
            "id" => events.Where(each => each.Stream.Category == "sale").Select(each => $"{each.Metadata.CommandId}").Distinct().Take(20),
            "projection" => ["stalls", "previous"],
            "key" => lines.Select(each => $"{StreamId.TenantMark}{each.Tenant}/{each.Sold.Stall}").Distinct(),
            "version" => ["1"],
            "time" => [$"{_clock.GetUtcNow().UtcDateTime:s}Z"],
            "correlation" or "name" => ["none"],
            _ => throw new InvalidOperationException($"Supply values for '{name}'."),
        };
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}
