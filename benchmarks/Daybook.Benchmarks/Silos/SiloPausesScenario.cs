using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Silos;

/// <summary>Overloaded silos, of which one is paused for a second every ten seconds: how many partitions change their owner.</summary>
internal sealed class SiloPausesScenario : IScenario
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(10);

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var clients = arguments.InFlight ?? 5000;
        await using var bench = await SiloBench.StartAsync(arguments);
        var load = await PartitionLoad.OpenAsync(bench.Book, arguments.Partitions);
        await bench.SharedAsync();
        await Task.Delay(s_every); // the last moves end
        using var end = new CancellationTokenSource(TimeSpan.FromSeconds(arguments.Seconds));
        var began = Stopwatch.GetTimestamp();
        var running = load.RunAsync(clients, end.Token);
        var moving = CountMovesAsync(bench, end.Token);
        var pauses = 0;
        for (; !end.IsCancellationRequested; pauses++)
        {
            var silo = bench.Silos[pauses % bench.Silos.Count];
            await silo.PauseAsync();
            await Task.Delay(s_pause, CancellationToken.None);
            silo.Resume();
            await Task.Delay(s_every - s_pause, CancellationToken.None);
        }
        await running;
        new Report(arguments.Scenario, arguments.Json).Add("clients", clients).Add("pauses", pauses).Add("takeovers", await moving)
            .Add("ops_per_s", load.PerSecond(Enumerable.Range(0, arguments.Partitions), began, Stopwatch.GetTimestamp())).Print();
    }

    private static async Task<int> CountMovesAsync(SiloBench bench, CancellationToken end)
    {
        var moves = 0;
        var before = bench.Silos.ConvertAll(SiloProgram.PartitionsOf);
        while (!end.IsCancellationRequested)
        {
            await Task.Delay(100, CancellationToken.None);
            var now = bench.Silos.ConvertAll(SiloProgram.PartitionsOf);
            moves += now.Zip(before, (owned, earlier) => owned.Except(earlier).Count()).Sum();
            before = now;
        }
        return moves;
    }
}
