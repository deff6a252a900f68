using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>What the ordered builds of the <see cref="Club"/> cost for each event of a backlog, with few partitions and with many.
/// </summary>
internal sealed class SimulatedCatchUpScenario : IScenario
{
    private const int FewPartitions = 8;
    private const int CommandsTogether = 1000;
    private const int DefaultCommands = 100_000;

    /// <summary>Lets timers, reactions and the subscriber finish, so that only the builds have work left.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(2);

    public Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var few = new List<double>();
        var many = new List<double>();
        for (var round = 0; round < arguments.Rounds; round++)
        {
            few.Add(Measure(arguments with { Partitions = FewPartitions }).MicrosecondsPerEvent);
            many.Add(Measure(arguments).MicrosecondsPerEvent);
        }
        new Report("simulated-catchup", arguments.Json).Add("nodes", arguments.Nodes).Add("partitions", arguments.Partitions)
            .Add("cpu_us_per_event", many.Min()).Add("cpu_us_with_8_partitions", few.Min()).Add("ratio", many.Min() / few.Min()).Print();
        return Task.CompletedTask;
    }

    /// <summary>Sends commands while the database takes no write, and measures the process's CPU time from when it does again.</summary>
    /// <returns>The events that the builds have applied, each counted once for each build, and the CPU time for one.</returns>
    public static (long Events, double MicrosecondsPerEvent) Measure(BenchmarkArguments arguments) =>
        SiloCluster.Run(arguments, async (cluster, callers) =>
        {
            cluster.Documents.IsPaused = true;
            for (var sent = 0; sent < (arguments.Events ?? DefaultCommands); sent += CommandsTogether)
                await Task.WhenAll(Enumerable.Range(0, CommandsTogether).Select(number => SendAsync(number, callers.NextKind())));
            await cluster.DelayAsync(s_settling);
            var last = await SendAsync(0, ClubCommand.Deposit);

            GC.Collect();
            var eventsBefore = cluster.Lags.Written;
            var cpu = new CpuStopwatch();
            cluster.Documents.IsPaused = false;
            foreach (var name in Club.ReadModels)
                await cluster.Members[0].Book.Projections.WaitForAsync(name, last);
            var events = cluster.Lags.Written - eventsBefore;
            return (events, cpu.Lap().TotalMicroseconds / events);

            Task<Outcome> SendAsync(int number, ClubCommand kind) =>
                callers.SendAsync(cluster.Members[number % cluster.Members.Count], kind, ClubCallers.Unwaited);
        });
}
