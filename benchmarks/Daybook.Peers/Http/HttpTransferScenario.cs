using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Http;

/// <summary>Transfers with idempotency keys over HTTP, on each <see cref="HttpSystem"/>. Each round starts every system anew, and the
/// median counts.</summary>
internal sealed class HttpTransferScenario : IScenario
{
    private const int Clients = 64;

    /// <summary>The JIT compiler shares the cores with the load, and takes this long to optimize a server.</summary>
    private const double WarmUp = 30;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        if (arguments.Peers.Except(HttpSystem.All).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"'http-transfer' has no system '{unknown}'. Its systems are {string.Join(", ", HttpSystem.All)}.");
        arguments = arguments with { InFlight = arguments.InFlight ?? Clients };
        var rounds = HttpSystem.All.Where(system => arguments.Peers is [] || arguments.Peers.Contains(system))
            .ToDictionary(system => system, _ => new List<Round>());
        for (var round = 0; round < arguments.Rounds; round++)
        {
            foreach (var (system, measured) in rounds)
                measured.Add(await MeasureAsync(system, arguments, Directory.CreateDirectory($"{folder}/{system}-{round}").FullName));
        }
        var medians = rounds.ToDictionary(system => system.Key,
            system => system.Value.OrderBy(round => round.PerSecond).ElementAt(system.Value.Count / 2));
        foreach (var (system, round) in medians)
            Print(system, round, arguments, medians);
    }

    private static async Task<Round> MeasureAsync(string system, BenchmarkArguments arguments, string folder)
    {
        await using var server = new RunningServer();
        await server.StartAsync(system, arguments, Path.Combine(folder, "book"));
        await LoadAsync(arguments, WarmUp);
        var round = await RoundAsync(arguments);
        return !HttpSystem.HasLists(system) ? round : round with
        {
            Alone = await RoundAsync(arguments with { InFlight = 1 }),
            Check = await ListCheck.RunAsync(server.Url, arguments, LoadAsync(arguments, arguments.Seconds)),
        };

        Task<WrkResult> LoadAsync(BenchmarkArguments load, double seconds) => Wrk.RunAsync(server.Url, load, seconds, folder);

        async Task<Round> RoundAsync(BenchmarkArguments load) =>
            new(await server.ReadAsync(), await LoadAsync(load, load.Seconds), await server.ReadAsync());
    }

    private static void Print(string system, Round round, BenchmarkArguments arguments, Dictionary<string, Round> all)
    {
        var (before, load, after) = round;
        var (server, database) = (after.Cpu - before.Cpu, after.DatabaseCpu - before.DatabaseCpu);
        new Report(arguments.Scenario, arguments.Json).Add("system", system).Add("in_flight", arguments.InFlight!.Value)
            .Add("accounts", arguments.Accounts).AddSkew(arguments).Add("partitions", arguments.Partitions)
            .Add("delay_ms", arguments.Delay.TotalMilliseconds)
            .Add("ops_per_s", round.PerSecond).Add("p50_us", load.P50).Add("p99_us", load.P99)
            .Add("cpu_us_per_op", (server + database).TotalMicroseconds / load.Requests)
            .Add("database_cpu_us_per_op", database.TotalMicroseconds / load.Requests)
            .Add("commits_per_op", round.CommitsPerRequest)
            .Add("allocated_bytes_per_op", (after.Own.AllocatedBytes - before.Own.AllocatedBytes) / load.Requests)
            .Add("lag_p99_ms", after.Own.LagP99 / 1000 ?? double.NaN)
            .Add("lists", round.Check?.Lists ?? double.NaN).Add("stale_lists", round.Check?.Stale ?? double.NaN)
            .Add("one_client_commits_per_op", round.Alone?.CommitsPerRequest ?? double.NaN)
            .Add("one_client_p50_us", round.Alone?.Load.P50 ?? double.NaN)
            .Add("one_client_p50_of_marten",
                round.Alone?.Load.P50 / all.GetValueOrDefault(HttpSystem.Marten)?.Alone?.Load.P50 ?? double.NaN)
            .Add("of_empty", RatioTo(HttpSystem.Empty)).Add("of_no_model", RatioTo(HttpSystem.Postgres))
            .Add("of_sql", RatioTo(HttpSystem.Sql)).Add("of_marten", RatioTo(HttpSystem.Marten)).Print();

        double RatioTo(string other) => round.PerSecond / all.GetValueOrDefault(other)?.PerSecond ?? double.NaN;
    }

    private sealed record Round(ServerReading Before, WrkResult Load, ServerReading After)
    {
        public double PerSecond => Load.Requests / Load.Seconds;

        public double CommitsPerRequest => (After.Commits - Before.Commits) / Load.Requests;

        /// <summary>The same server with one client; null for a system without lists.</summary>
        public Round? Alone { get; init; }

        public ListCheck? Check { get; init; }
    }
}
