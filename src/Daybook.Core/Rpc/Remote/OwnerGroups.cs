namespace Daybook.Core.Rpc;

/// <summary>
/// Which partitions probably have the same owner, as the owners' responses have shown. It only chooses which requests are combined, so it
/// may be outdated. Safe for many threads.
/// </summary>
internal sealed class OwnerGroups(int partitions)
{
    /// <summary>The group of the partitions whose owners have not responded yet.</summary>
    public const int Unknown = -1;

    /// <summary>For each partition, the lowest one of its owner, or a negative number.</summary>
    private readonly int[] _groups = [.. Enumerable.Repeat(Unknown, partitions)];

    /// <summary>A group that has only one partition.</summary>
    public static int Alone(PartitionId partition) => Unknown - 1 - partition.Value;

    public int Of(PartitionId partition) => Volatile.Read(ref _groups[partition.Value]);

    /// <summary>Notes that a group's owner lacks a partition. That changes nothing if its new owner is known already.</summary>
    public void Leave(PartitionId partition, int group) => Interlocked.CompareExchange(ref _groups[partition.Value], Unknown, group);

    /// <summary>Keeps a partition's requests apart from all others until its owner has responded.</summary>
    public void Isolate(PartitionId partition) => Volatile.Write(ref _groups[partition.Value], Alone(partition));

    /// <summary>Takes all partitions of one process.</summary>
    public void Learn(IReadOnlyCollection<PartitionId> owned)
    {
        var group = owned.Select(partition => partition.Value).DefaultIfEmpty().Min();
        foreach (var partition in owned.Where(each => each.Value < partitions))
            Volatile.Write(ref _groups[partition.Value], group);
    }
}
