namespace Daybook;

/// <summary>Selects events in a read of all streams. An event must match every condition that is set.</summary>
public sealed record EventFilter
{
    /// <summary>Selects only the streams of this category, such as <c>order</c> for <c>order/42</c>. Default: all streams.</summary>
    /// <remarks>
    /// The category is the part of the name before the first <c>/</c>; see <see cref="StreamId.For"/>. A tagged event comes once, with the
    /// first of its streams that has the category.
    /// </remarks>
    public string? Category { get; init; }

    /// <summary>
    /// Selects only the events with these <c>[EventType]</c> names, such as <c>opened.v1</c>. Default: all of the application's event
    /// types.
    /// </summary>
    /// <remarks>A name also selects the earlier and later versions that upcasts connect it with.</remarks>
    public IReadOnlyCollection<string>? Types { get; init; }

    /// <summary>
    /// Selects only the events of aggregates that share a key prefix, such as <c>17</c> for <c>customer/17</c> and <c>wallet/17:eur</c>.
    /// The book must group them with <c>UsePlacement</c>. Default: all aggregates.
    /// </summary>
    /// <remarks>
    /// The book's placement rule defines the prefix, such as <c>17</c> for <c>customer/17</c> and <c>wallet/17:eur</c>. Only the group's
    /// partition is read. The reader also gets the events that are tagged with one of these streams, and the notices about forgotten data
    /// subjects. Reading fails with <see cref="ErrorCode.InvalidArgument"/> if the value is empty, contains the rule's separator, or is the
    /// name of a stream, such as <c>customer/17</c>.
    /// </remarks>
    public string? Group { get; init; }

    /// <summary>The only partition to read. Default: all partitions.</summary>
    public PartitionId? Partition { get; init; }

    /// <summary>
    /// Whether a reader continues past events that have expired under a retention policy. Default: false, so it fails with
    /// <see cref="ErrorCode.Truncated"/> if an event after its position may be gone.
    /// </summary>
    public bool SkipsExpired { get; init; }

    internal bool IncludesEngineEvents { get; init; }

    internal string? Tenant { get; init; }
}
