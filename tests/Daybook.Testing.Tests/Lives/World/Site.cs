using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The stores of one book. A restore, promotion or re-partitioning moves the life to another site.</summary>
internal sealed class Site(Scheduler scheduler, Layout layout, bool ordersAcrossLedgers)
{
    public Layout Layout => layout;

    public ILedgerStore Ledgers { get; init; } = new MemoryLedgerStore(ordersAcrossLedgers) { Scheduler = scheduler };

    public ICoordinator Records { get; init; } = new MemoryCoordinator { Scheduler = scheduler };

    public SimulatedLeases Leases { get; } = new(ClusterBug.None);

    /// <summary>The site as the target of a copy, which needs a window that passes validation.</summary>
    public DaybookBuilder AsTarget() => new DaybookBuilder().UseScheduler(scheduler)
        .UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Records))
        .Configure(CommandMemory.Long).Configure(options => options.CommandWindow = Math.Max(options.CommandWindow, 1_000));
}
