using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>The partitions whose grains are active in this silo.</summary>
internal sealed class SiloPartitions(IBookHost host, int count, Scheduler scheduler, TimeProvider time)
{
    private readonly ConcurrentDictionary<PartitionId, PartitionGrain> _active = new();
    private readonly Lock _lock = new();
    private bool _isLeaving;

    /// <summary>The number of partitions of the book.</summary>
    public int Count => count;

    public Scheduler Scheduler => scheduler;

    public TimeProvider Time => time;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/> while the host is not running.</exception>
    public Book Book => host.Local!;

    /// <inheritdoc cref="Book"/>
    public BookNode Node => host.Node;

    /// <summary>The partition of a stream.</summary>
    public PartitionId Of(StreamId stream) => Node.PartitionOf(stream);

    /// <summary>Whether the partition of a stream is active here.</summary>
    public bool Has(StreamId stream) => _active.ContainsKey(Of(stream));

    /// <summary>The active grains.</summary>
    public IReadOnlyDictionary<PartitionId, PartitionGrain> Active => _active;

    /// <summary>Whether partitions stay owned after their grains are deactivated, until the book is closed.</summary>
    public bool OutlivesGrains { get; set; }

    public void Take(PartitionId partition, PartitionGrain grain)
    {
        Node.Start(partition);
        _active[partition] = grain;
    }

    /// <inheritdoc cref="BookNode.FollowAsync"/>
    public ValueTask<bool> FollowAsync(PartitionId partition, TimeSpan limit)
    {
        lock (_lock)
            return _isLeaving ? new(false) : Node.FollowAsync(partition, limit);
    }

    /// <summary>
    /// Gives up the partitions whose grains have not arrived, and follows no more. The grains will not come to a silo that is leaving, and
    /// it would keep their leases from the next owners until its book is closed.
    /// </summary>
    public Task StopFollowingAsync()
    {
        lock (_lock)
            _isLeaving = true;
        return Task.WhenAll(Enumerable.Range(0, count).Select(number => new PartitionId(number))
            .Where(partition => !_active.ContainsKey(partition)).Select(partition => Node.StopAsync(partition).AsTask()));
    }

    /// <summary>Ends the ownership and releases the lease, so that the next silo need not wait for either.</summary>
    public async Task ReleaseAsync(PartitionId partition, PartitionGrain grain)
    {
        if (_active.TryRemove(KeyValuePair.Create(partition, grain)) && !OutlivesGrains)
            await Node.StopAsync(partition).ConfigureAwait(false);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the store of the book is not open yet.</exception>
    public BookDescription Describe() => new(Node.Book, count, Node.Placement.ToStored());
}
