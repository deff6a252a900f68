using Daybook.Core.Log;

namespace Daybook.Tiering.Repartitioning;

/// <summary>Has subscriptions with a name go on in the new book where they were in the old one. Some events may come again.</summary>
internal sealed class MovedSubscriptions(FormerPositions former, Guid book, PartitionMap map)
{
    public SubscriptionState Move(SubscriptionState state)
    {
        var position = BookPosition.Parse(state.Position);
        return state with
        {
            Position = former.Find(position, book).ToString(),
            Parked = [.. state.Parked.Select(parked => Move(parked, position))],
        };
    }

    /// <summary>An event that was set aside is looked for from its offset on.</summary>
    private ParkedRecord Move(ParkedRecord parked, BookPosition position)
    {
        var partition = map.Of(new StreamId(parked.Stream));
        var before = former.Find(position.With(new PartitionId(parked.Partition), new ReadPlace(new JournalOffset(parked.Offset))), book);
        return parked with { Partition = partition.Value, Offset = before.Places[partition.Value].Next.Value };
    }
}
