using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Projections.Memory;
using Daybook.Subjects;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Testing.Clusters;

/// <summary>What the processes of a simulation share: ledgers, records, leases, read models.</summary>
internal sealed class SimulatedWorld
{
    private readonly DaybookBuilder _builder;
    private readonly MemoryCoordinator _records = new();
    private readonly SimulatedLeases _leases;
    private readonly MemoryProjections _projections = new() { IsShared = true };
    private readonly MemorySubjectKeyStore _subjectKeys = new() { IsShared = true };
    private readonly StrongBox<Guid?> _sinkMark = new();
    private readonly BookSimulation _books;

    public SimulatedWorld(int seed, DaybookBuilder builder, ClusterSettings settings)
    {
        (_builder, Settings, Scheduler) = (builder, settings, new SimulatedScheduler(Spread(seed)));
        Random = Scheduler.NewRandom();
        _leases = new SimulatedLeases(settings.Bug);
        IsOrdered = !settings.HasLinks && (settings.IsOrdered ?? Random.Next(2) == 0);
        Ledgers = new SimulatedLedgers(Scheduler, Random, IsOrdered, IsOrdered || settings.Bug == ClusterBug.FalseOrder)
        {
            DropsFence = settings.Bug == ClusterBug.DroppedFence,
            SkipsFlush = settings.Bug == ClusterBug.SkippedFlush ? static _ => true : settings.SkipsFlush,
        };
        Faults = new SimulatedFaults(Random);
        Partitions = settings.Partitions ?? (settings.KeepsOptions ? builder.Setup.Options.Partitions : Random.Next(1, 5));
        builder.Configure(options => options.Partitions = Partitions);
        _books = new BookSimulation(builder, Random) { KeepsLimits = settings.KeepsOptions };
    }

    public ClusterSettings Settings { get; set; }

    public SimulatedScheduler Scheduler { get; }

    public Random Random { get; }

    public bool IsOrdered { get; }

    public int Partitions { get; }

    public SimulatedLedgers Ledgers { get; }

    public SimulatedFaults Faults { get; }

    /// <summary>The places of the cluster.</summary>
    public IReadOnlyList<SimulatedNode> Nodes { get; set; } = [];

    /// <summary>Opens the book in a process.</summary>
    public Book Open(SimulatedProcess process, SimulatedSession session, SimulatedNode node)
    {
        var own = Settings.BookOfNode?.Invoke(node, process);
        (own ?? _builder).UseScheduler(process).UseSubjectKeysByDefault(_subjectKeys)
            .UseLedgers(_ => new(Settings.HasLinks ? LedgersBehind(node[LinkTarget.Ledgers], process) : Ledgers.For(process)))
            .UseCoordinator(_ => new(new ProcessCoordinator(
                Settings.WatchRecords(session.Link.Choose(_records, () => new())), session.Link.Choose(_leases, () => new(default)),
                session, Settings.Tamper)
            {
                MakeRevocable = Settings.RevokesLeases ? lease => new SimulatedReadLease(lease, this) : null,
            }))
            .UseProjectionSink(_ => new(Settings.SinkOf is { } sinkOf ? sinkOf(process, node[LinkTarget.ReadModels])
                : Settings.HasLinks ? SinkBehind(node[LinkTarget.ReadModels], process)
                : Settings.Bug == ClusterBug.HastyReadModel ? new HastyProjections(_projections) : Settings.WatchSink(_projections)));
        return _books.Start(process.Time, new SimulatedTransport(process, Faults).Send, node.Network, own);
    }

    /// <summary>Checks what must hold of the journals when nothing is sent any more.</summary>
    public async Task CheckJournalsAsync()
    {
        var ledgers = Ledgers.For(Scheduler);
        if (_builder.Setup.Tiers is { } tiers)
            ledgers = tiers(ledgers, _records, null, Scheduler, Scheduler.Time, NullLoggerFactory.Instance);
        if (await JournalCheck.FindViolationAsync(ledgers, _records, Partitions, Scheduler, Scheduler.Time).ConfigureAwait(false)
            is { } violation)
            throw new SimulationException($"invariant: {violation}");
    }

    /// <summary>The first numbers of neighbouring seeds would be alike.</summary>
    private static int Spread(int seed) => (int)((uint)seed * 2654435761u);

    /// <summary>Lets leases go whose sessions have expired.</summary>
    public void ExpireLeases() => _leases.Expire();

    private LinkedLedgers LedgersBehind(SimulatedLink link, SimulatedProcess process) =>
        new(link.Choose(Ledgers, () => new(Scheduler, Random, false, false) { SkipsFlush = _ => false }).For(process), link, process);

    /// <summary>Another instance has the same mark, as a copy would.</summary>
    private LinkedProjections SinkBehind(SimulatedLink link, SimulatedProcess process) =>
        new(link.Choose(_projections, () => new() { IsShared = true }), link.Choose(_sinkMark, () => new(_sinkMark.Value)), link, process);
}
