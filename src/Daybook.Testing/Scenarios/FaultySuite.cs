using Daybook.Scheduling;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario under the faults of many seeds, one on each processor.</summary>
internal sealed class FaultySuite(ScenarioScript script)
{
    private const int MostFaults = 4;
    private int _next;

    /// <exception cref="ScenarioException">One of the runs did not end as expected.</exception>
    public async Task RunAsync(int firstSeed, int seeds)
    {
        _next = firstSeed;
        var workers = Enumerable.Range(0, Math.Min(seeds, Environment.ProcessorCount)).Select(_ => WorkAsync(firstSeed + seeds));
        var failures = await Task.WhenAll(workers);
        if (failures.OfType<ClusterFailure>().MinBy(failure => failure.Seed) is { } first)
            throw new ScenarioException($"Under the faults of seed {first.Seed} ({first.World}):\n{first.Log}{first.Cause.Message}\n" +
                $"To repeat it: UnderFaults(seeds: 1, firstSeed: {first.Seed}).", first.Cause);
    }

    /// <summary>A builder is used by one run at a time, and its handlers are compiled once.</summary>
    /// <returns>The first failure, after which no worker begins another seed; null when there is none.</returns>
    private async Task<ClusterFailure?> WorkAsync(int end)
    {
        await Scheduler.ThreadPool.YieldAsync();
        var builder = BookProbe.CheckDeterminism(script.NewBuilder());
        while (Interlocked.Increment(ref _next) - 1 is var seed && seed < end)
        {
            if (Run(seed, builder) is not { } failure)
                continue;
            Volatile.Write(ref _next, end);
            return failure;
        }
        return null;
    }

    private ClusterFailure? Run(int seed, DaybookBuilder builder)
    {
        var clock = new ScenarioClock();
        var settings = new ClusterSettings { FaultEvery = Timeout.InfiniteTimeSpan, Faults = [.. Enumerable.Range(1, MostFaults)],
            Clock = clock };
        return SimulatedCluster.TryRun(seed, builder, cluster => new FaultyRun(script, cluster, clock, seed).RunAsync(), settings, out _);
    }
}
