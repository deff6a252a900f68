using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Simulation;

/// <summary>Finds the best throughput of a cluster with limited processors, and offers it ten times that. All times are simulated.
/// </summary>
internal sealed class SimulatedOverloadScenario : IScenario
{
    public const int Overload = 10;

    private static readonly int[] s_clients = [32, 256, 2048];
    private static readonly double[] s_slowNodes = [1, 4];
    private static readonly bool[] s_callsFromNodes = [false, true];

    public Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        foreach (var each in from slow in s_slowNodes from local in s_callsFromNodes select new OverloadCase(arguments, local, slow))
        {
            var (best, clients) = s_clients.Max(count => (each.Throughput(count), count));
            var (goodput, longestWait) = each.Offer(Overload * best);
            new Report("simulated-overload", arguments.Json).Add("accounts", arguments.Accounts).AddSkew(arguments)
                .Add("nodes", arguments.Nodes).Add("callers", each.CallsFromNodes ? "nodes" : "client").Add("slow_node", each.SlowNode)
                .Add("best_per_s", best).Add("best_clients", clients).Add("goodput_per_s", goodput).Add("of_best", goodput / best)
                .Add("longest_wait_of_timeout", longestWait / OverloadCase.RequestTimeout).Print();
        }
        return Task.CompletedTask;
    }
}
