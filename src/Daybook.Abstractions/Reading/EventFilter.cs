namespace Daybook;

/// <summary>Selects events in a read of all streams. An event must match every condition that is set.</summary>
public sealed record EventFilter
{
    /// <summary>Streams of this category: the part of their name before the first <c>/</c>, see <see cref="StreamId.For"/>. A tagged event
    /// comes once, with the first of its streams that has the category. Default: all streams.</summary>
    public string? Category { get; init; }

    /// <summary>Stored type names (<see cref="EventTypeAttribute.Name"/>). A name also selects the earlier and later versions that
    /// upcasts connect it with. Default: all of the application's types.</summary>
    public IReadOnlyCollection<string>? Types { get; init; }

    /// <summary>The streams of one placement group: those whose keys have this prefix under the book's rule, such as <c>17</c> for
    /// <c>customer/17</c> and <c>wallet/17:eur</c>. Only the group's partition is read. The reader also gets the events that are tagged
    /// with one of these streams, and the notices about forgotten data subjects. Default: all streams.</summary>
    /// <remarks>Reading fails with <see cref="ErrorCode.InvalidArgument"/> if the value is empty, contains the rule's separator, or is
    /// the name of a stream, such as <c>customer/17</c>.</remarks>
    public string? Group { get; init; }

    /// <summary>The only partition to read. Default: all partitions.</summary>
    public PartitionId? Partition { get; init; }

    internal bool IncludesEngineEvents { get; init; }

    internal string? Tenant { get; init; }
}
