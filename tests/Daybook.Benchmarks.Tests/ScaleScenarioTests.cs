using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scale;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Benchmarks.Tests;

/// <summary>Small runs of the scenarios for large books. They check the measuring, not the engine's targets. One class, because
/// <see cref="SqlTraffic"/> sees the statements of the whole process.</summary>
public sealed class ScaleScenarioTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Payments_are_written_and_verified_under_the_heap_limit()
    {
        var arguments = new BenchmarkArguments { Scenario = "payments", Counts = [2000], HeapLimit = 384 };

        var reports = await PaymentsScenario.MeasureAsync(arguments, _folder.Path).ToListAsync();

        Assert.Equal([384, 384], reports.Select(report => report["heap_limit_mib"]));
        Assert.All(reports, report => Assert.InRange(report["heap_mb"], 0.1, 384));
        Assert.InRange(reports[0]["written_bytes_per_payment"], 50, 2000);
        Assert.InRange(reports[1]["open_store_bytes"], 1, reports[1]["open_bytes"]);
        Assert.Equal(2000, reports[1]["verified"]);
    }

    [Fact]
    public async Task Book_that_lacks_payments_fails_the_check()
    {
        var arguments = new BenchmarkArguments { Scenario = "payments" };
        await PaymentsProgram.MeasureAsync(PaymentsProgram.Write, _folder["book"], 99, arguments);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => PaymentsProgram.MeasureAsync(PaymentsProgram.Reopen, _folder["book"], 100, arguments));

        Assert.Contains("'reopen' of 100 payments ended with exit code 1", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rare_category_is_compared_with_the_whole_journal()
    {
        var arguments = new BenchmarkArguments { Scenario = "rare-category", Events = 20_000, Seconds = 0.01 };

        var report = await RareCategoryScenario.MeasureAsync(arguments, _folder.Path);

        Assert.Equal((20_010, 10), (report["events"], report["rare_events"]));
        Assert.InRange(report["journal_bytes"] / report["events"], 64, 1000);
        Assert.InRange(report["percent_of_journal"], 0.01, 200);
    }

    [Fact]
    public async Task Cold_history_is_read_from_the_store()
    {
        // More events than a new owner keeps from its replay.
        var arguments = new BenchmarkArguments { Scenario = "cold-load", Accounts = 400, History = 20, Partitions = 1, Seconds = 0.01 };

        var history = (await ColdLoadScenario.MeasureAsync(arguments))[1];

        Assert.InRange(history["sequential_reads"], 1, history["max_sequential_reads"]);
        Assert.InRange(history["store_reads"], 1, history["statements"]);
        Assert.InRange(history["read_bytes"], 100, double.MaxValue);
    }

    [Fact]
    public async Task Batch_is_one_statement_and_only_reads_of_ledgers_are_store_reads()
    {
        await using var server = await PostgresServer.StartAsync();
        await server.QueryAsync("create table entries as select repeat('x', 5000) as data");
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        string[] statements = ["select * from public.entries; select * from public.entries", "select 1", "select * from public.entries"];

        var traffic = await SqlTraffic.DuringAsync(async () =>
        {
            foreach (var sql in statements)
            {
                await using var command = source.CreateCommand(sql);
                await command.ExecuteNonQueryAsync();
            }
        });

        Assert.Equal((3, 2, 2), (traffic.Statements, traffic.StoreReads, traffic.SequentialReads));
        Assert.InRange(traffic.BytesRead, 15_000, long.MaxValue);
        Assert.InRange(traffic.BytesWritten, statements.Sum(sql => sql.Length) - 2, traffic.BytesRead);
    }

    [Fact]
    public void Concurrent_statements_count_once_in_a_chain()
    {
        (int Start, int End)[] intervals = [(0, 9), (1, 3), (2, 4), (5, 6), (7, 10)];

        Assert.Equal(3, SqlTraffic.LongestChain(intervals.Select(each => (new DateTime(each.Start), new DateTime(each.End)))));
    }

    [Fact]
    public void Cold_transfers_use_no_account_twice()
    {
        var pairs = TransferScenario.Pairs(new BenchmarkArguments { Scenario = "transfer", History = 10 });

        var accounts = Enumerable.Range(0, pairs.Count).Select(_ => pairs.Next()).SelectMany(pair => new[] { pair.From, pair.To }).ToList();

        Assert.Distinct(accounts);
        Assert.InRange(accounts.Count, 980, 1000);
    }

    [Theory]
    [InlineData("memory --history 10")]
    [InlineData("memory --heap-limit 384")]
    [InlineData("payments --count 10 0")]
    [InlineData("payments --count many")]
    [InlineData("cold-load --accounts 1")]
    public async Task Unusable_option_is_refused(string words) => Assert.Equal(2, await BenchmarkProgram.RunAsync(words.Split(' '),
        new Dictionary<string, IScenario>
        {
            ["memory"] = new MemoryScenario(), ["payments"] = new PaymentsScenario(), ["cold-load"] = new ColdLoadScenario(),
        }));
}
