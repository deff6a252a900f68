using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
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
    private readonly MemoryProjections _projections = new();
    private readonly MemorySubjectKeyStore _subjectKeys = new() { IsShared = true };
    private readonly Sabotage _sabotage;
    private BookModel? _model;
    private readonly Func<PartitionLimits, PartitionLimits> _limits;

    public SimulatedWorld(int seed, DaybookBuilder builder, ClusterSettings settings)
    {
        (_builder, Settings, Scheduler) = (builder, settings, new SimulatedScheduler(Spread(seed)));
        Random = Scheduler.NewRandom();
        (_sabotage, _leases) = (new Sabotage(settings.Bug), new SimulatedLeases(settings.Bug));
        IsOrdered = settings.IsOrdered ?? Random.Next(2) == 0;
        Ledgers = new SimulatedLedgers(Scheduler, Random, IsOrdered, IsOrdered || settings.Bug == ClusterBug.FalseOrder)
        {
            DropsFence = settings.Bug == ClusterBug.DroppedFence,
            SkipsFlush = settings.Bug == ClusterBug.SkippedFlush,
        };
        Faults = new SimulatedFaults(Random);
        Partitions = Random.Next(1, 5);
        builder.Configure(options => options.Partitions = Partitions);
        if (builder.Retention is { } retention)
            retention.Every = TimeSpan.FromMilliseconds(20);
        var (snapshots, points, ledger, flying) = (Random.Next(2, 8), Random.Next(10, 60), Random.Next(2_000, 20_000), Random.Next(1, 5));
        _limits = limits => limits with
        {
            SnapshotEvery = snapshots, RecoveryPointEvery = points, LedgerBytes = ledger, EntriesInFlight = flying, CachedStates = 3,
            LeastPipelinedRecords = flying == 2 ? 3 : 1,
        };
    }

    public ClusterSettings Settings { get; }

    public SimulatedScheduler Scheduler { get; }

    public Random Random { get; }

    public bool IsOrdered { get; }

    public int Partitions { get; }

    public SimulatedLedgers Ledgers { get; }

    public SimulatedFaults Faults { get; }

    /// <summary>The places of the cluster.</summary>
    public IReadOnlyList<SimulatedNode> Nodes { get; set; } = [];

    /// <summary>Opens the book in a process.</summary>
    public Book Open(SimulatedProcess process, SimulatedSession session)
    {
        var network = Settings.IsSpread ? new SimulatedNetwork(process, this) : null;
        _builder.Seams = _ => new BookSeams
        {
            Model = _model,
            Limits = limits => _sabotage.Limit(_limits(limits)),
            Transport = codec => _sabotage.Carry(new SimulatedTransport(
                process, Faults, codec, network is null ? new DirectTransport() : new NetworkTransport(network, codec))),
            Network = network,
            ObservedAs = null, // metrics are collected on other threads
            IsChecked = false, // the processes share one model, and with it the keys in memory
        };
        var book = _builder.UseScheduler(process).UseSubjectKeysByDefault(_subjectKeys)
            .UseLedgers(_ => new(Ledgers.For(process)))
            .UseCoordinator(_ => new(new ProcessCoordinator(_records, _leases, session, _sabotage)))
            .UseProjectionSink(_ => new(Settings.Bug == ClusterBug.HastyReadModel ? new HastyProjections(_projections) : _projections))
            .Start(time: process.Time);
        _model = book.Model;
        return book;
    }

    /// <summary>Checks what must hold of the journals when nothing is sent any more.</summary>
    public async Task CheckJournalsAsync()
    {
        var ledgers = Ledgers.For(Scheduler);
        if (_builder.Tiers is { } tiers)
            ledgers = tiers(ledgers, _records, null, Scheduler, Scheduler.Time, NullLoggerFactory.Instance);
        if (await JournalCheck.FindViolationAsync(ledgers, _records, Partitions, Scheduler, Scheduler.Time).ConfigureAwait(false)
            is { } violation)
            throw new SimulationException($"invariant: {violation}");
    }

    /// <summary>The first numbers of neighbouring seeds would be alike.</summary>
    private static int Spread(int seed) => (int)((uint)seed * 2654435761u);

    /// <summary>Lets leases go whose sessions have expired.</summary>
    public void ExpireLeases() => _leases.Expire();
}
