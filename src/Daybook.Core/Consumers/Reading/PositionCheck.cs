namespace Daybook.Core.Consumers;

/// <summary>Refuses positions from which a reader would miss events or wait for ever.</summary>
internal static class PositionCheck
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/>.</exception>
    public static void Book(BookPosition? position, Guid book, int partitions)
    {
        if (position is not null && (position.Book != book || position.Places.Length != partitions))
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position belongs to book {position.Book} with {position.Places.Length} partitions; this is book {book} " +
                $"with {partitions}.");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/> or <see cref="ErrorCode.InvalidArgument"/>.</exception>
    public static void Range(BookPosition position, MeasuredFeed feed)
    {
        var (partition, place) = (feed.Partition, position.Places[feed.Partition.Value]);
        if (place.Next < feed.Start)
            throw new DaybookException(ErrorCode.Truncated,
                $"The position continues at offset {place.Next} of partition {partition}, which was truncated before offset " +
                $"{feed.Start}. To start at the oldest remaining event, read without a position.");
        if (place.Next > feed.End || (place.Next == feed.End && place.Seen > 0))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The position lies beyond the head: it continues at offset {place.Next} of partition {partition}, which ends at " +
                $"{feed.End}. If the book was restored from a backup, anything that was read after the backup is gone. Restart from " +
                "a known position.");
    }
}
