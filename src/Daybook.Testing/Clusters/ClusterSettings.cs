using Daybook.Coordination;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>Settings for a simulated cluster and the faults injected into it.</summary>
public sealed record ClusterSettings
{
    /// <summary>How many processes open the book. Default 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>
    /// How many partitions the book has, such as the number that your application uses; 1 to 4,096. Default null: each seed chooses 1 to 4,
    /// which keeps runs short, and <see cref="DaybookOptions.Partitions"/> is ignored.
    /// </summary>
    public int? Partitions { get; init; }

    /// <summary>
    /// Whether the book's partitions are spread over all simulated processes, so that transactions cross the network. Default false: one
    /// process owns every partition and the others stand by.
    /// </summary>
    public bool IsSpread { get; init; }

    /// <summary>
    /// Whether the simulated storage saves all writes in the order they were made. If false, writes to different ledgers can overtake each
    /// other. Default null: chosen from the test's random seed.
    /// </summary>
    public bool? IsOrdered { get; init; }

    /// <summary>
    /// The average simulated time between injected faults, such as process crashes. Default 3 s; <see cref="Timeout.InfiniteTimeSpan"/>
    /// disables them.
    /// </summary>
    /// <remarks>The faults are crashes, pauses and restarts of processes, lost leases, and failed or slow appends.</remarks>
    public TimeSpan FaultEvery { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Which of the simulation's random faults to inject, such as <c>[1, 3]</c> for the first and third. Use it to narrow down a test
    /// failure. Default null: all are injected.
    /// </summary>
    /// <remarks>After a failure is minimized, its report lists the faults that reproduce it.</remarks>
    public IReadOnlyCollection<int>? Faults { get; init; }

    /// <summary>
    /// Which simulated clients <see cref="SimulatedCluster.RunClientsAsync"/> runs, such as <c>[1, 3]</c> for the first and third. Use it
    /// to narrow down a test failure. Default null: all run.
    /// </summary>
    public IReadOnlyCollection<int>? Clients { get; init; }

    /// <summary>Whether messages between partitions and processes are lost, duplicated and reordered. Default true.</summary>
    public bool LosesMessages { get; init; } = true;

    /// <summary>The test's timeout, in simulated time. Default 10 minutes.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>What all processes take for the time of day; null for clocks that go on and differ by minutes.</summary>
    internal TimeProvider? Clock { get; init; }

    /// <summary>Whether a node can lose each of its links. A spread book is then placed as on silos, instead of by leases alone.</summary>
    internal bool HasLinks { get; init; }

    /// <summary>Whether the processes of a book with one owner forward to it, as replicas do.</summary>
    internal bool Forwards { get; init; }

    /// <summary>Whether processes notice a crash by its lost connections, and revoke the leases of owners that do not respond.</summary>
    internal bool RevokesLeases { get; init; }

    /// <summary>Whether the book keeps its number of partitions and its limits, instead of getting small random ones.</summary>
    internal bool KeepsOptions { get; init; }

    /// <summary>Builds the book of each process, for a test that gives the nodes different stores.</summary>
    internal Func<SimulatedNode, Scheduler, DaybookBuilder>? BookOfNode { get; init; }

    internal ClusterBug Bug { get; init; }

    /// <summary>Wraps the store of read models for each process, so that a test sees every commit.</summary>
    internal Func<IProjectionSink, IProjectionSink> WatchSink { get; init; } = static sink => sink;

    /// <summary>Gives each process a store of read models behind its link, in place of the one in memory.</summary>
    internal Func<SimulatedProcess, SimulatedLink, IProjectionSink>? SinkOf { get; init; }

    /// <summary>Wraps the coordination records for each process, so that a test sees every read and write.</summary>
    internal Func<ICoordinator, ICoordinator> WatchRecords { get; init; } = static records => records;

    /// <summary>Changes what is written to a coordination record, given its key, for a seeded bug.</summary>
    internal Func<string, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Tamper { get; init; } = static (_, value) => value;

    /// <summary>Changes a frame between processes, for a seeded bug.</summary>
    internal Func<byte[], byte[]> TamperWithFrame { get; init; } = static frame => frame;

    /// <summary>The same for a bug that needs the frame's sender and receiver.</summary>
    internal Func<SimulatedAddress, SimulatedAddress, byte[], byte[]> TamperBetween { get; init; } = static (_, _, frame) => frame;

    /// <summary>Selects the entries that the store acknowledges before they are durable, for a seeded bug.</summary>
    internal Predicate<ReadOnlyMemory<byte>> SkipsFlush { get; init; } = static _ => false;
}
