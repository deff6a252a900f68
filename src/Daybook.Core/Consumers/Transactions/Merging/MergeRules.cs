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

    /// <summary>Whether a journal was read up to the <see cref="Limit"/>. The others do not wait for it then.</summary>
    public bool IsAtLimit(MergeLane lane) => lane.Read >= Limit?.Of(lane.Partition);
}
