using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>
/// A publisher whose broker can refuse one message and still store those that were sent behind it. The last message then does not prove
/// that the earlier ones are there.
/// </summary>
internal interface IPipeliningPublisher : IPublisher
{
    /// <summary>The gaps before <see cref="IPublisher.Last"/> that the previous publisher has left, in order.</summary>
    IReadOnlyList<LogGap> Gaps { get; }

    /// <summary>The last message up to which the broker has confirmed all of this publisher's, even if a call then failed.</summary>
    OutgoingMessage? Confirmed { get; }
}

/// <summary>Two neighbors in a log, between which messages are missing.</summary>
/// <param name="Before">Null if the broker has deleted it. Any earlier message may then be missing.</param>
/// <param name="After">The first message after the gap.</param>
internal sealed record LogGap(LastMessage? Before, LastMessage After)
{
    /// <summary>Why the outlet parks at an event of the gap, and what to do.</summary>
    public string Explanation => Before is null
        ? "The broker may have refused this message. It stored later ones, and has deleted those that would tell. If consumers lack " +
            "the event, give it to them in another way. Then skip it."
        : "The broker refused this message but stored later ones, so it can no longer be published in order. The broker's log has the " +
            "reason. Give consumers the event in another way, then skip it.";

    /// <summary>The events of a batch that are between the two.</summary>
    public IEnumerable<ProjectedEvent> Within(IReadOnlyList<ProjectedEvent> events)
    {
        var first = Before?.Offset ?? default;
        var range = events.Where(each => each.Recorded.Position.Offset >= first && each.Recorded.Position.Offset <= After.Offset).ToList();
        return range.Skip(range.FindIndex(each => Before?.IsOf(each.Recorded) == true) + 1).TakeWhile(each => !After.IsOf(each.Recorded));
    }
}
