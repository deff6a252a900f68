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
}

/// <summary>Two neighbors in a log, between which messages are missing.</summary>
internal sealed record LogGap(LastMessage Before, LastMessage After)
{
    /// <summary>The events of a batch that are between the two.</summary>
    public IEnumerable<ProjectedEvent> Within(IReadOnlyList<ProjectedEvent> events)
    {
        var range = events.Where(each => each.Recorded.Position.Offset >= Before.Offset && each.Recorded.Position.Offset <= After.Offset)
            .ToList();
        return range.Skip(range.FindIndex(each => Before.IsOf(each.Recorded)) + 1).TakeWhile(each => !After.IsOf(each.Recorded));
    }
}
