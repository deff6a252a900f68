namespace Daybook.Core.Log;

/// <summary>The partition whose owner runs the ordered builds of a projection, and the epoch with which it claims them.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Above">The epoch of partition 0 when the lead was stored. No earlier runner has claimed with a higher one.</param>
/// <param name="Shift">What an owner of the partition adds to its epoch.</param>
internal sealed record BuildLead(PartitionId Partition, Epoch Above, long Shift)
{
    /// <summary>The lead of a projection that has no stored one: partition 0, with its own epoch.</summary>
    public static BuildLead Default { get; } = new(default, default, 0) { IsStored = false };

    /// <summary>A stored lead never changes.</summary>
    public bool IsStored { get; private init; } = true;

    /// <summary>Whether the owner of partition 0 may have run the builds with epochs of its own.</summary>
    public bool HasMoved => Partition != Default.Partition;

    /// <summary>Lets a partition continue above partition 0. That includes a stand-in, which claims one below the owner.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="own">Its epoch now.</param>
    /// <param name="first">The epoch of partition 0 now.</param>
    public static BuildLead After(PartitionId partition, Epoch own, Epoch first) => partition == Default.Partition
        ? new(partition, default, 0)
        : new(partition, first, Math.Max(0, first.Value - own.Value + 2));

    /// <summary>The epoch that the sink gets from an owner of the partition.</summary>
    public Epoch ClaimOf(Epoch owner) => new(owner.Value + Shift);

    /// <summary>Whether an owner was replaced before the lead was stored. Its claim could equal one of partition 0.</summary>
    public bool Excludes(Epoch owner) => HasMoved && ClaimOf(owner) <= Above;
}
