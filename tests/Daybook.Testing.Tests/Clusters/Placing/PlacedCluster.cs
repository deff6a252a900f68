using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Simulated silos with the real placement. It watches their partitions, and their use of the stored assignment.</summary>
internal sealed class PlacedCluster
{
    private SimulatedCluster _cluster = null!;
    private SimulatedNode?[] _owners = [];

    public int Silos { get; init; } = 6;

    public int Partitions { get; init; } = 8;

    public IReadOnlyList<SimulatedNode> Nodes => _cluster.Nodes;

    public TimeProvider Time => _cluster.Time;

    /// <summary>The records, without counting.</summary>
    public ICoordinator Records { get; private set; } = null!;

    /// <summary>Reads of the assignment during the last <see cref="MovesAsync"/>.</summary>
    public int Reads { get; private set; }

    /// <summary>Attempts to write it.</summary>
    public int Writes { get; private set; }

    /// <summary>Runs a test once the cluster is at rest.</summary>
    public void Run(Func<PlacedCluster, Task> test, int seed = 1)
    {
        var settings = new ClusterSettings
        {
            Nodes = Silos, IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false,
            FaultEvery = Timeout.InfiniteTimeSpan, WatchRecords = records => new Counted(Records = records, this),
        };
        var book = new DaybookBuilder().Configure(options => options.Partitions = Partitions);
        Traffic.Register(book);
        SimulatedCluster.Run(seed, book, async cluster =>
        {
            _cluster = cluster;
            _owners = new SimulatedNode?[Partitions];
            await MovesAsync(seconds: 15).ConfigureAwait(false);
            await test(this).ConfigureAwait(false);
        }, settings);
    }

    public int OwnedBy(SimulatedNode node) => _owners.Count(owner => owner == node);

    public SimulatedNode OwnerOf(int partition) => _owners[partition]!;

    public async Task<Assignment?> StoredAsync() => await Records.ReadAsync(BookKeys.Assignment).ConfigureAwait(false) is { } record
        ? Assignment.TryRead(record.Value.Span, Partitions)
        : null;

    /// <summary>Lets time pass, at the end of which each partition must have one owner.</summary>
    /// <returns>How often partitions changed their owners.</returns>
    public async Task<int> MovesAsync(int seconds)
    {
        Reads = 0;
        Writes = 0;
        var moves = 0;
        for (var tick = 0; tick < seconds * 10; tick++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), _cluster.Time).ConfigureAwait(false);
            for (var partition = 0; partition < Partitions; partition++)
            {
                if (_owners[partition]?.Owns(new(partition)) == true || OwnersOf(partition) is not [var owner])
                    continue;
                _owners[partition] = owner;
                moves++;
            }
        }
        Assert.All(Enumerable.Range(0, Partitions), partition => Assert.Single(OwnersOf(partition)));
        return moves;
    }

    private List<SimulatedNode> OwnersOf(int partition) => [.. Nodes.Where(node => node.Owns(new(partition)))];

    private sealed class Counted(ICoordinator records, PlacedCluster cluster) : ICoordinator
    {
        public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
        {
            cluster.Reads += key == BookKeys.Assignment ? 1 : 0;
            return records.ReadAsync(key, cancellationToken);
        }

        public ValueTask<CoordinationRecord> CreateAsync(
            string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
            ForWrite(key).CreateAsync(key, value, cancellationToken);

        public ValueTask<CoordinationRecord> UpdateAsync(
            string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
            ForWrite(key).UpdateAsync(key, value, expectedVersion, cancellationToken);

        public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
            ForWrite(key).DeleteAsync(key, expectedVersion, cancellationToken);

        public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
            records.ListAsync(prefix, cancellationToken);

        public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
            records.AcquireAsync(name, cancellationToken);

        private ICoordinator ForWrite(string key)
        {
            cluster.Writes += key == BookKeys.Assignment ? 1 : 0;
            return records;
        }
    }
}
