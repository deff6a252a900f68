using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>Which view of the book's order a merge gives.</summary>
internal sealed record MergeRules
{
    public static MergeRules ByCommand { get; } = new();

    /// <summary>Whether a participant's events come at the record that resolves them, so that offsets rise in each partition.</summary>
    public bool IsByRecord { get; init; }

    /// <summary>Whether the book is known to have sequence numbers. Records without one then wait for bounds too.</summary>
    public bool IsSequenced { get; init; }

    /// <summary>Returns the filter for the events that the reader selects; null for a reader of all events.</summary>
    public Func<RangeFilter?>? Ranges { get; init; }

    /// <summary>How far the journals may be read; null for no limit. A merge with a limit skips nothing.</summary>
    public BuildLimit? Limit { get; init; }

    /// <summary>The events that the reader wants, if it may use <see cref="SparseSteps"/>. Its position can then have passed one record of
    /// a transaction without the others.</summary>
    public Func<RecordedEvent, bool>? Selects { get; init; }

    /// <summary>The streams whose events the reader may want; null for all. By command, expired events of others are no loss.</summary>
    public Func<StreamId, bool>? Concerns { get; init; }

    /// <summary>Whether a command has expired events, and the reader wants none of them. Their tags are gone, but a copy shows those.
    /// </summary>
    public bool CanSpareExpired(List<JournalStep> parts)
    {
        if (IsByRecord || Concerns is null || !parts.Exists(static part => part.LacksEvents))
            return false;
        return !parts.Any(part => (part.LacksEvents && part.Expired?.Any(Concerns) != false)
            || part.Events.Any(recorded => recorded.IsCopy && Concerns(recorded.Stream)));
    }

    /// <summary>Whether a journal was read up to the <see cref="Limit"/>. The others do not wait for it then.</summary>
    public bool IsAtLimit(MergeLane lane) => lane.Read >= Limit?.Of(lane.Partition);
}
