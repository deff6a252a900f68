using System.Collections.ObjectModel;
using Daybook.Memory;
using Daybook.Testing.Simulation;

namespace Daybook.Benchmarks.Simulation;

/// <summary>
/// Real books on simulated nodes, and a client of them. Only the network and the stores take time, unless nodes get a
/// <see cref="TimedCore"/>. A run gives the same figures on every machine. Unlike <c>SimulatedCluster</c>, it injects no faults.
/// </summary>
internal sealed class TimedCluster
{
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    private readonly Dictionary<string, TimedNode> _nodes = [];
    private readonly TimedProcess _clientProcess;
    private readonly TimedNetwork _clientNetwork;
    private TimedNode[] _places = [];

    private TimedCluster(int partitions)
    {
        Partitions = partitions;
        (Ledgers, Records) = (new MemoryLedgerStore { Scheduler = Scheduler }, new MemoryCoordinator { Scheduler = Scheduler });
        _clientProcess = new TimedProcess(Scheduler);
        _clientNetwork = new TimedNetwork(_clientProcess, NodeOf, traffic: null);
    }

    public SimulatedScheduler Scheduler { get; } = new(seed: 1) { WorkTime = TimeSpan.Zero };

    public TimeProvider Time => Scheduler.Time;

    /// <inheritdoc cref="BenchmarkArguments.Groups"/>
    public int Groups { get; private init; }

    public int Partitions { get; }

    public TimeSpan RequestTimeout { get; private init; }

    public IEnumerable<TimedNode> Nodes => _nodes.Values;

    public MemoryLedgerStore Ledgers { get; }

    public MemoryCoordinator Records { get; }

    /// <summary>Where the nodes count their work. Read it with <see cref="TrafficSoFar"/>.</summary>
    public Traffic Counters { get; } = new();

    /// <summary>A client in a process of its own, one hop from every node.</summary>
    public BookClient Client { get; private set; } = null!;

    private IEnumerable<PartitionId> PartitionIds => Enumerable.Range(0, Partitions).Select(number => new PartitionId(number));

    /// <summary>Starts a cluster, waits until every partition has an owner, and runs a program on the simulation's thread.</summary>
    public static T Run<T>(int nodes, int partitions, Func<TimedCluster, Task<T>> program, int groups = 0, TimeSpan? requestTimeout = null)
    {
        var cluster = new TimedCluster(partitions) { Groups = groups, RequestTimeout = requestTimeout ?? TimeSpan.FromMinutes(1) };
        var result = default(T);
        cluster.Scheduler.Run(async () =>
        {
            await cluster.StartAsync(nodes).WaitAsync(s_limit, cluster.Time);
            result = await program(cluster).WaitAsync(s_limit, cluster.Time);
        });
        return result!;
    }

    public TimedNode NodeOf(PartitionId partition) => _places[partition.Value];

    public Traffic TrafficSoFar() =>
        Counters with { Records = PartitionIds.Sum(partition => NodeOf(partition).Book.HeadOf(partition)?.Value ?? 0) };

    public Task DelayAsync(TimeSpan delay) => Scheduler.DelayAsync(delay, Time);

    /// <summary>Expires the session of a killed node, places the partitions again, and waits until all have arrived.</summary>
    /// <returns>How many partitions the node had, and how many others moved to keep the shares even.</returns>
    public async Task<(int Lost, int Moved)> RemoveAsync(TimedNode dead)
    {
        _nodes.Remove(_nodes.Single(node => node.Value == dead).Key);
        dead.Coordinator.ExpireSession();
        var places = Place();
        var leaving = PartitionIds.Where(partition => NodeOf(partition) != places[partition.Value]).ToArray();
        var lost = leaving.Count(partition => NodeOf(partition) == dead);
        var moves = Array.ConvertAll(leaving, partition => MoveAsync(partition, places[partition.Value]));
        _clientNetwork.Disconnect(dead);
        await Task.WhenAll(moves);
        await OwnedAsync();
        return (lost, leaving.Length - lost);
    }

    private async Task StartAsync(int nodes)
    {
        Book? first = null;
        for (var number = 1; number <= nodes; number++)
        {
            var node = _nodes[$"127.0.0.1:{number}"] = new TimedNode(this, first?.Model);
            await node.Book.ReadyAsync();
            first ??= node.Book;
        }
        _places = Place();
        foreach (var partition in PartitionIds)
            NodeOf(partition).Book.Node.Start(partition);
        await OwnedAsync();
        Client = BookClient.Remote(
            first!.Client.Models, first.Node.Book, _clientNetwork, new BookClosing(), first.Options, _clientProcess, Time,
            observedAs: null);
    }

    /// <summary>Places the partitions as silos do.</summary>
    private TimedNode[] Place() =>
        Array.ConvertAll(PartitionPlaces.Of(Partitions, [.. _nodes.Keys], ReadOnlyDictionary<int, string>.Empty), Nodes.ElementAt);

    /// <summary>As on silos, a living owner releases its partition once the next one has caught up with the journal.</summary>
    private async Task MoveAsync(PartitionId partition, TimedNode to)
    {
        var from = NodeOf(partition);
        to.Book.Node.Start(partition);
        if (!from.Process.IsKilled)
            await to.Book.Node.FollowAsync(partition, s_limit);
        _places[partition.Value] = to;
        if (!from.Process.IsKilled)
            await from.Book.Node.StopAsync(partition);
    }

    private async Task OwnedAsync()
    {
        while (!PartitionIds.All(partition => NodeOf(partition).Book.Node.Owns(partition)))
            await DelayAsync(TimeSpan.FromMilliseconds(1));
    }
}
