using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Simulation;

/// <summary>The transfers of <c>silo-transfer</c> in a <see cref="TimedCluster"/>. All times are simulated.</summary>
internal sealed class SimulatedTransferScenario : IScenario
{
    public Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var load = SimulatedLoad.Measure(arguments);
        new Report("simulated-transfer", arguments.Json)
            .Add("clients", SimulatedLoad.ClientsOf(arguments)).Add("accounts", arguments.Accounts).AddSkew(arguments)
            .Add("nodes", arguments.Nodes).Add("partitions", arguments.Partitions)
            .Add("ops_per_s", load.PerSecond).Add("p50_us", load.Percentile(0.5)).Add("p99_us", load.Percentile(0.99))
            .Add("max_us", load.Percentile(1))
            .Add("messages_per_op", load.PerTransfer(load.Traffic.Messages))
            .Add("packets_per_op", load.PerTransfer(load.Traffic.Packets))
            .Add("records_per_op", load.PerTransfer(load.Traffic.Records))
            .Add("ledger_writes_per_op", load.PerTransfer(load.Traffic.LedgerWrites))
            .Print();
        return Task.CompletedTask;
    }
}
