using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>An ordinary application on simulated silos: first what it costs in counts, then its rate. All times are simulated.</summary>
internal sealed class SimulatedApplicationScenario : IScenario
{
    public Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        if (arguments is { Nodes: > 1, RateOnly: false }) // one silo sends no letters, and no other could take over
            PrintCounts(arguments, ApplicationCounts.Measure(arguments));

        ApplicationRate.Measure(arguments with { Nodes = 3, Partitions = 24, InFlight = null }, new CpuStopwatch().Lap); // for the JIT
        var rate = ApplicationRate.Measure(arguments, new CpuStopwatch().Lap);
        NewReport(arguments).Add("clients", ApplicationRate.ClientsOf(arguments)).Add("ops_per_s", rate.PerSecond)
            .Add("failed", rate.Failed).Add("early_lag_ms", rate.EarlyLag.TotalMilliseconds)
            .Add("late_lag_ms", rate.LateLag.TotalMilliseconds).Add("busiest_silo_cores", rate.BusyCores.Max())
            .Add("mean_silo_cores", rate.BusyCores.Average()).Print();
        return Task.CompletedTask;
    }

    private static void PrintCounts(BenchmarkArguments arguments, ApplicationCounts counts)
    {
        foreach (var (records, perSecond) in counts.CoordinatorWritesPerSecond)
            NewReport(arguments).Add("records", records).Add("writes_per_s", perSecond).Print();
        foreach (var kind in counts.IdleLettersByKind.Keys.Union(counts.LoneLettersByKind.Keys))
        {
            NewReport(arguments).Add("letters", kind).Add("idle_per_minute", counts.IdleLettersByKind.GetValueOrDefault(kind))
                .Add("lone", counts.LoneLettersByKind.GetValueOrDefault(kind)).Print();
        }
        NewReport(arguments)
            .Add("idle_frames_per_minute", counts.IdleFramesPerMinute).Add("idle_letters_per_minute", counts.IdleLettersPerMinute)
            .Add("idle_status_calls_per_minute", counts.IdleStatusCallsPerMinute)
            .Add("lone_letters", counts.LoneLetters).Add("lone_coordinator_writes", counts.LoneCoordinatorWrites)
            .Add("lone_query_letters", counts.LoneQueryLetters)
            .Add("coordinator_writes_per_s", counts.CoordinatorWritesPerSecond.Values.Sum())
            .Add("slow_creations_share", counts.SlowCreations)
            .Add("moved_at_join", counts.MovedAtJoin).Add("must_move_at_join", arguments.Partitions / arguments.Nodes).Print();
    }

    private static Report NewReport(BenchmarkArguments arguments) => new Report("simulated-application", arguments.Json)
        .Add("nodes", arguments.Nodes).Add("partitions", arguments.Partitions).Add("by_partition", arguments.ByPartition ? 1 : double.NaN)
        .Add("query_every", arguments.QueryEvery ?? double.NaN);
}
