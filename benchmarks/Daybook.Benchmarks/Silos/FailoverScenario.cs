using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Silos;

/// <summary>A silo fails under load: how long each of its partitions answers nothing, and when they are as fast as before.</summary>
/// <param name="freezes">Whether the silo is frozen instead of killed, so that its connections stay open.</param>
internal sealed class FailoverScenario(bool freezes) : IScenario
{
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(5);

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var clients = arguments.InFlight ?? 10 * arguments.Partitions;
        await using var bench = await SiloBench.StartAsync(arguments);
        var load = await PartitionLoad.OpenAsync(bench.Book, arguments.Partitions);
        await bench.SharedAsync();
        using var end = new CancellationTokenSource();
        var running = load.RunAsync(clients, end.Token);
        await Task.Delay(TimeSpan.FromSeconds(Math.Max(5, arguments.Seconds)), CancellationToken.None); // compiles the code
        var steady = Stopwatch.GetTimestamp();
        await Task.Delay(TimeSpan.FromSeconds(arguments.Seconds), CancellationToken.None);
        var (lost, killed) = (SiloProgram.PartitionsOf(bench.Silos[0]), Stopwatch.GetTimestamp());
        await (freezes ? bench.Silos[0].PauseAsync() : bench.Silos[0].KillAsync());
        var takenOver = await TakenOverAsync(bench, lost);
        await Task.Delay(s_recovery, CancellationToken.None);
        await end.CancelAsync();
        await running;

        var before = load.PerSecond(lost, steady, killed);
        var stalls = lost.Select(partition => load.LongestStall(partition, killed, Stopwatch.GetTimestamp())).ToArray();
        new Report(arguments.Scenario, arguments.Json).Add("clients", clients).Add("partitions", arguments.Partitions)
            .Add("partitions_lost", lost.Length).Add("stall_ms", stalls.Max())
            .Add("after_takeover_ms", stalls.Max() - Stopwatch.GetElapsedTime(killed, takenOver).TotalMilliseconds)
            .Add("ops_per_s_before", before).Add("full_rate_after_ms", FullRateAfter(load, lost, killed, before)).Print();
    }

    /// <summary>When the other silos own the partitions.</summary>
    private static async Task<long> TakenOverAsync(SiloBench bench, int[] lost)
    {
        using var late = new CancellationTokenSource(3 * SiloProgram.SessionTimeout);
        while (lost.Except(bench.Silos.Skip(1).SelectMany(SiloProgram.PartitionsOf)).Any())
            await Task.Delay(10, late.Token);
        return Stopwatch.GetTimestamp();
    }

    /// <summary>When the partitions take nine tenths of their former rate for a second, in milliseconds;
    /// not a number if they never do.</summary>
    private static double FullRateAfter(PartitionLoad load, int[] partitions, long killed, double before)
    {
        for (var step = 0L; step < (SiloProgram.SessionTimeout + s_recovery).TotalSeconds * 10 - 10; step++)
        {
            var from = killed + (step * Stopwatch.Frequency / 10);
            if (load.PerSecond(partitions, from, from + Stopwatch.Frequency) >= 0.9 * before)
                return step * 100;
        }
        return double.NaN;
    }
}
