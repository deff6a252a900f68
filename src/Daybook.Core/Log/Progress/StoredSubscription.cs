namespace Daybook.Core.Log;

/// <summary>A named subscription as the book stores it, whether or not a subscriber runs.</summary>
internal sealed record StoredSubscription(string Name, SubscriptionState State)
{
    /// <summary>A subscriber that was silent for this long has lost its partitions.</summary>
    public static readonly TimeSpan Session = TimeSpan.FromSeconds(10);

    private readonly BookPosition _position = BookPosition.Parse(State.Position);

    public StoredFilter? Filter { get; } = StoredFilter.Parse(State.Filter);

    /// <summary>The first record that it has not finished; null in a partition that it does not read.</summary>
    public JournalOffset? NextIn(PartitionId partition) =>
        (Filter?.Partition ?? State.GroupPartition) is { } one && one != partition.Value ? null : _position.Places[partition.Value].Next;
}
