using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>A delivery that may be waiting for the removal, which therefore must not wait for it.</summary>
/// <param name="Consumer">The <see cref="Backlog.Name"/>.</param>
/// <param name="Partition">The partition of its event.</param>
/// <param name="Offset">The record of its event.</param>
/// <param name="Stream">The stored name of the event's stream.</param>
/// <param name="IsCertain">False for a subscriber's loop, which only has the event in hand in the calling process.</param>
internal sealed record RemovalCaller(string Consumer, int Partition, long Offset, string Stream, bool IsCertain)
{
    public static RemovalCaller[] Of(BookClient client) =>
    [
        .. CurrentReaction.Running is var (reaction, recorded, _, _, _)
            ? [Of(ProjectionId.ReactionPrefix + reaction, recorded, isCertain: true)]
            : client.Subscriptions.InHand.Select(each => Of(Backlog.NameOfSubscription(each.Name), each.Event, isCertain: false)),
    ];

    /// <summary>Whether an event is the one that is being delivered, or an earlier one of its stream.</summary>
    public bool HasReached(RecordedEvent recorded) =>
        recorded.Position.Partition.Value == Partition && recorded.Position.Offset.Value <= Offset && recorded.Stream.Value == Stream;

    private static RemovalCaller Of(string consumer, RecordedEvent recorded, bool isCertain) =>
        new(consumer, recorded.Position.Partition.Value, recorded.Position.Offset.Value, recorded.Stream.Value, isCertain);
}
