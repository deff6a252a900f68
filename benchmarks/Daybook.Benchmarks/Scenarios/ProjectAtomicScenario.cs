using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Postgres;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>The fold of <see cref="AccountTotals"/> as an atomic projection.</summary>
[Projection("totals", Atomic = true)]
public sealed class AtomicTotals : AccountTotals;

/// <summary>
/// An atomic and an ordinary projection of transfers in turn, in SQLite and in Postgres: the catch-up from nothing, and the delay from the
/// acknowledgement of a transfer until both of its events are committed.
/// </summary>
internal sealed class ProjectAtomicScenario : IScenario
{
    private const int Rounds = 5;
    private const int PerSecond = 1000;
    private const long DefaultEvents = 500_000;

    private int _stores;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var events = (arguments.Events ?? DefaultEvents) / 2 * 2;
        await FillAsync(Path.Combine(folder, "filled"), arguments, events / 2);
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        foreach (var (sink, postgres) in new[] { ("sqlite", null), ("postgres", server.ConnectionString) })
        {
            var (rates, delays) = (new List<double>[] { [], [] }, new Latencies[] { new(), new() });
            for (var run = 0; run < 2 * Rounds; run++)
            {
                var clock = Stopwatch.StartNew();
                await using var book = await OpenAsync(folder, "filled", arguments, postgres, isAtomic: run % 2 == 1);
                await ProjectionBench.CaughtUpAsync(book);
                rates[run % 2].Add(events / clock.Elapsed.TotalSeconds);
                await ProjectionBench.ExpectAsync(book, events);
            }
            for (var run = 0; run < 4; run++)
            {
                await using var book = await OpenAsync(folder, $"{sink}{run}", arguments, postgres, isAtomic: run % 2 == 1);
                delays[run % 2].Merge(await DelaysAsync(book, arguments, isAtomic: run % 2 == 1));
            }
            var (ordinary, atomic) = (rates[0].Order().ElementAt(Rounds / 2), rates[1].Order().ElementAt(Rounds / 2));
            new Report("project-atomic", arguments.Json).Add("sink", sink).Add("events", events).Add("accounts", arguments.Accounts)
                .Add("partitions", arguments.Partitions)
                .Add("ordinary_per_s", ordinary).Add("atomic_per_s", atomic).Add("catchup_ratio", atomic / ordinary)
                .Add("ordinary_p50_us", delays[0].Percentile(0.5)).Add("atomic_p50_us", delays[1].Percentile(0.5))
                .Add("ordinary_p99_us", delays[0].Percentile(0.99)).Add("atomic_p99_us", delays[1].Percentile(0.99))
                .Add("p99_ratio", delays[1].Percentile(0.99) / delays[0].Percentile(0.99)).Print();
        }
    }

    private static async Task FillAsync(string folder, BenchmarkArguments arguments, long transfers)
    {
        await using var book = await BenchmarkBook.OpenAsync(folder, arguments);
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var transfer = TransferScenario.Operation(book, arguments);
        await Task.WhenAll(Enumerable.Range(0, 500).Select(client => Task.Run(async () =>
        {
            while (Interlocked.Decrement(ref transfers) >= 0)
                await transfer(client);
        })));
    }

    /// <summary>An ordinary projection shows a transfer once it has passed its position in both partitions.</summary>
    private static async Task<Latencies> DelaysAsync(Book book, BenchmarkArguments arguments, bool isAtomic)
    {
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var (pairs, delays) = (TransferScenario.Pairs(arguments), new Latencies());
        await SteadyLoad.RunAsync(PerSecond, seconds: 2, TransferAsync);
        delays = new Latencies();
        await SteadyLoad.RunAsync(PerSecond, arguments.Seconds, TransferAsync);
        return delays;

        async ValueTask TransferAsync(int number)
        {
            var (from, to) = pairs.Next();
            var accepted = (Outcome.Accepted)await book.SendAsync(new Transfer(from, to, 1), BenchmarkBook.NewId());
            var acknowledged = Stopwatch.GetTimestamp();
            await book.Projections.WaitForAsync("totals", isAtomic ? [accepted.Position] : await book.PositionsOfAsync(accepted));
            var delay = Stopwatch.GetTimestamp() - acknowledged;
            lock (delays)
                delays.Add(delay);
        }
    }

    /// <summary>Opens a book with an empty read model.</summary>
    private ValueTask<Book> OpenAsync(string folder, string book, BenchmarkArguments arguments, string? postgres, bool isAtomic)
    {
        var store = $"store{_stores++}";
        var builder = new DaybookBuilder().UseEmbedded(Path.Combine(folder, book)).UseAccounts()
            .Configure(options => options.Partitions = arguments.Partitions);
        _ = postgres is null ? builder.UseSqliteProjections(Path.Combine(folder, $"{store}.db"))
            : builder.UsePostgresProjections(postgres, options => options with { Schema = store });
        return (isAtomic ? builder.AddProjection<AtomicTotals, AccountTotal>() : builder.AddProjection<AccountTotals, AccountTotal>())
            .OpenAsync();
    }
}
