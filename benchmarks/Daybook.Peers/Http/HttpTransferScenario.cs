using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Peers.Http;

/// <summary>Transfers with idempotency keys over HTTP, on each <see cref="HttpSystem"/>. All servers are warm before the first round.
/// They take turns, and the median round of each counts.</summary>
internal sealed class HttpTransferScenario : IScenario
{
    private const int Clients = 64;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        if (arguments.Peers.Except(HttpSystem.All).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"'http-transfer' has no system '{unknown}'. Its systems are {string.Join(", ", HttpSystem.All)}.");
        arguments = arguments with { InFlight = arguments.InFlight ?? Clients };
        var systems = HttpSystem.All.Where(name => arguments.Peers is [] || arguments.Peers.Contains(name))
            .Select(name => new LoadedSystem(name, arguments, Directory.CreateDirectory($"{folder}/{name}").FullName)).ToList();
        try
        {
            foreach (var system in systems)
                await system.StartAsync();
            for (var turn = 0; turn < arguments.Rounds * systems.Count; turn++)
                await systems[turn % systems.Count].MeasureAsync();
            foreach (var system in systems)
                Print(system, await system.CheckListsAsync(), arguments, systems);
        }
        finally
        {
            await Task.WhenAll(systems.Select(system => system.DisposeAsync().AsTask()));
        }
    }

    private static void Print(LoadedSystem system, ListCheck? check, BenchmarkArguments arguments, List<LoadedSystem> all)
    {
        var round = system.Median;
        var (before, load, after) = round;
        new Report(arguments.Scenario, arguments.Json).Add("system", system.Name).Add("in_flight", arguments.InFlight!.Value)
            .Add("accounts", arguments.Accounts).AddSkew(arguments).Add("partitions", arguments.Partitions)
            .Add("delay_ms", arguments.Delay.TotalMilliseconds).Add("warm_up_s", system.WarmUp).Add("jit_share", round.JitShare)
            .Add("ops_per_s", round.PerSecond).AddRange(system.Rates)
            .Add("p50_us", load.P50).Add("p99_us", load.P99)
            .Add("cpu_us_per_op", round.CpuPerRequest).Add("database_cpu_us_per_op", round.DatabaseCpuPerRequest)
            .Add("commits_per_op", round.CommitsPerRequest)
            .Add("allocated_bytes_per_op", (after.Own.AllocatedBytes - before.Own.AllocatedBytes) / load.Requests)
            .Add("lag_p99_ms", after.Own.LagP99 / 1000 ?? double.NaN)
            .Add("lists", check?.Lists ?? double.NaN).Add("stale_lists", check?.Stale ?? double.NaN)
            .Add("one_client_commits_per_op", system.Alone?.CommitsPerRequest ?? double.NaN)
            .Add("one_client_p50_us", system.Alone?.Load.P50 ?? double.NaN)
            .Add("one_client_p50_of_marten", system.Alone?.Load.P50 / Find(HttpSystem.Marten)?.Alone?.Load.P50 ?? double.NaN)
            .Add("of_empty", RatioTo(HttpSystem.Empty)).Add("of_no_model", RatioTo(HttpSystem.Postgres))
            .Add("of_sql", RatioTo(HttpSystem.Sql)).Add("of_marten", RatioTo(HttpSystem.Marten))
            .Add("of_marten_async", RatioTo(HttpSystem.MartenAsync)).Print();

        LoadedSystem? Find(string name) => all.Find(other => other.Name == name);
        double RatioTo(string other) => round.PerSecond / Find(other)?.Median.PerSecond ?? double.NaN;
    }
}
