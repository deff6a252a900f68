using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The events of one record of a transaction that a reaction has not handled yet.</summary>
/// <param name="offset">The record.</param>
/// <param name="events">Those that may concern the reaction, as they were emitted.</param>
internal sealed class CommandBranch(JournalOffset offset, Queue<ProjectedEvent> events)
{
    public JournalOffset Offset => offset;

    public Queue<ProjectedEvent> Events => events;

    /// <summary>Its command; null if it never had events, or once it is stored as handled.</summary>
    public CommandId? Unrecorded { get; set; } = events.Count > 0 ? events.Peek().Recorded.Metadata.CommandId : null;

    /// <summary>Null if no event is left. A transaction has no ranks if its branches were emitted one after another; all are 0 then.
    /// </summary>
    public int? NextRank => !events.TryPeek(out var next) ? null : next.Recorded.Rank.IsStored ? next.Recorded.Rank.Value : 0;

    public IEnumerable<StreamId> Streams => events.Select(each => each.Recorded.Stream);
}
