namespace Daybook.Core.Log;

/// <summary>Finds where subscriptions and reactions continue in a re-partitioned book. One that is behind may get some events
/// again.</summary>
internal sealed class MovedConsumers(FormerPositions former, JournalMerge merge, Guid book, PartitionMap map)
{
    public SubscriptionState Move(SubscriptionState state)
    {
        var position = BookPosition.Parse(state.Position);
        if (state.GroupPartition is { } only)
            position = FormerPositions.OnlyIn(position, new PartitionId(only));
        if (StoredFilter.Parse(state.Filter)?.Partition is { } named)
        {
            if (position.Places[named].Next < merge.EventsEnds[named])
                throw ConsumerCheck.Unfinished($"The subscription to {state.Filter}");
            position = FormerPositions.OnlyIn(position, new PartitionId(named));
        }
        return state with
        {
            Position = former.Find(PastQuietEnds(position), book).ToString(),
            GroupPartition = null,
            Parked = [.. state.Parked.Select(parked => Move(parked, position))],
            Replayed = state.Replayed?.Select(parked => Move(parked, position)).ToList(),
        };
    }

    /// <summary>A reaction's offset in each new partition. It has nothing to repeat from a partition where it has not run.</summary>
    public long[] StartOf(IEnumerable<Position> reaction)
    {
        var places = new ReadPlace[former.Partitions];
        Array.Fill(places, new ReadPlace(new JournalOffset(long.MaxValue)));
        foreach (var (partition, next) in reaction)
            places[partition.Value] = new ReadPlace(next);
        var found = former.Find(PastQuietEnds(new BookPosition(former.Book, places)), book, merge.Starts.FloorOf);
        return Array.ConvertAll(found.Places.ToArray(), place => place.Next.Value);
    }

    /// <summary>A consumer that has passed all events of a partition is at its end, whatever other records follow.</summary>
    private BookPosition PastQuietEnds(BookPosition position) => new(position.Book, [.. position.Places.ToArray()
        .Select((place, i) => place.Next < merge.EventsEnds[i] ? place : new ReadPlace(new JournalOffset(long.MaxValue)))]);

    /// <summary>A parked event is searched for from its offset on.</summary>
    private ParkedRecord Move(ParkedRecord parked, BookPosition position)
    {
        var partition = map.Of(new StreamId(parked.Stream));
        var before = former.Find(position.With(new PartitionId(parked.Partition), new ReadPlace(new JournalOffset(parked.Offset))), book);
        return parked with { Partition = partition.Value, Offset = before.Places[partition.Value].Next.Value };
    }
}
