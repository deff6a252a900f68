using Daybook.Benchmarks.Scenarios;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Benchmarks.Simulation;

/// <summary>One process of a <see cref="TimedCluster"/> with the book open. It has the options and limits of a silo.</summary>
internal sealed class TimedNode
{
    /// <param name="cluster">The cluster that it joins.</param>
    /// <param name="model">The model of another node, which saves compiling it again; null for the first.</param>
    public TimedNode(TimedCluster cluster, BookModel? model)
    {
        Process = new TimedProcess(cluster.Scheduler);
        Coordinator = new TimedCoordinator(cluster.Records, Process, cluster.Counters);
        var builder = new DaybookBuilder().UseAccounts().UseGroups(cluster.Groups).UseScheduler(Process)
            .UseLedgers(_ => new(new TimedLedgers(cluster.Ledgers, Process, cluster.Counters)))
            .UseCoordinator(_ => new(Coordinator))
            .Configure(options => options.CommandIdScope = CommandIdScope.Automatic) // it measures transactions, without claims of ids
            .Configure(options => (options.Partitions, options.RequestTimeout) = (cluster.Partitions, cluster.RequestTimeout));
        builder.Setup.JoinCluster(_ => new TimedNetwork(Process, cluster.NodeOf, cluster.Counters), _ => null!); // no tiers, no peers
        builder.Setup.Adjust(seams => seams with
        {
            Model = model,
            Transport = transport => new CountingTransport(transport, cluster.Counters, Process),
            ObservedAs = null,
            IsChecked = false,
        });
        Book = builder.Start(time: Process.Time);
    }

    public TimedProcess Process { get; }

    public TimedCoordinator Coordinator { get; }

    public Book Book { get; }

    private sealed class CountingTransport(ITransport transport, Traffic traffic, TimedProcess process) : ITransport
    {
        public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
        {
            traffic.Messages++;
            process.Core?.Spend(TimedCore.Message);
            transport.Send(message, deliver);
        }

        public bool TrySendAway(TransactionMessage message) => transport.TrySendAway(message);
    }
}
