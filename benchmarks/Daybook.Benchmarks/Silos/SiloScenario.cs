using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Silos;

/// <summary>The work of a scenario for one process, sent to silos: as fast as they take it, then at half that rate,
/// then at a rate that is too high, and last plain calls to grains in its place.</summary>
/// <param name="name">The scenario's name.</param>
/// <param name="operation">The work.</param>
internal sealed class SiloScenario(string name, Func<IDaybook, BenchmarkArguments, Func<int, ValueTask>> operation) : IScenario
{
    private const int Clients = 1000;
    private const double TooMuch = 1.5;
    private const int PlainSeconds = 4;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var clients = arguments.InFlight ?? Clients;
        await using var bench = await SiloBench.StartAsync(arguments);
        await BenchmarkBook.OpenAccountsAsync(bench.Book, arguments.Accounts, arguments.Groups);
        var send = operation(bench.Book, arguments);
        var fdatasync = DeviceProbe.FdatasyncP50(folder);
        await ClosedLoop.MeasureAsync(clients, arguments.SiloWarmUp, send);
        var before = bench.Cpu();
        var full = await ClosedLoop.MeasureAsync(clients, arguments.Seconds, send);
        var report = new Report(name, arguments.Json).Add("clients", clients).Add("accounts", arguments.Accounts)
            .Add("partitions", arguments.Partitions).AddSkew(arguments).Add(full);
        bench.AddCpu(report, before, full.Operations);
        var half = await SteadyLoad.RunAsync(full.PerSecond / 2, arguments.Seconds, send);
        var overload = Stopwatch.StartNew();
        await SteadyLoad.RunAsync(TooMuch * full.PerSecond, arguments.Seconds, client => InsistAsync(send, client));
        report.Add("half_load_p50_us", half.Percentile(0.5)).Add("half_load_p99_us", half.Percentile(0.99))
            .Add("overload_answered_after_s", overload.Elapsed.TotalSeconds).Add("fdatasync_p50_us", fdatasync);
        await AddPlainAsync(report, bench, arguments, clients);
        report.Print();
    }

    private static async Task AddPlainAsync(Report report, SiloBench bench, BenchmarkArguments arguments, int clients)
    {
        var call = PlainCalls.Operation(bench.Grains, arguments.Accounts);
        await ClosedLoop.MeasureAsync(clients, PlainSeconds, call); // activates the grains and compiles the code
        var before = bench.Cpu().Silos;
        var plain = await ClosedLoop.MeasureAsync(clients, PlainSeconds, call);
        var cpu = plain.CpuSeconds + (bench.Cpu().Silos - before).TotalSeconds;
        report.Add("plain_ops_per_s", plain.PerSecond).Add("plain_cpu_us_per_op", cpu * 1e6 / plain.Operations);
    }

    /// <summary>Sends again what the client's own limit refuses, and what is shed. Fails if the cluster stays unavailable.</summary>
    private static async ValueTask InsistAsync(Func<int, ValueTask> send, int client)
    {
        for (var began = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                await send(client);
                return;
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Overloaded or ErrorCode.Unavailable
                && Stopwatch.GetElapsedTime(began) < TimeSpan.FromMinutes(5))
            {
                await Task.Delay(10);
            }
        }
    }
}
