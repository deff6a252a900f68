namespace Daybook.Core.Consumers;

/// <summary>Refuses positions from which a reader would miss events or wait for ever.</summary>
internal static class PositionCheck
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.OtherBook"/>.</exception>
    public static void Book(Guid given, int places, Guid book, int partitions)
    {
        if (given != book || places != partitions)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The position belongs to book {given} with {places} partitions; this is book {book} " +
                $"with {partitions}. A restored book counts as a different book. Use a position of this book, or none.");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>.</exception>
    public static void Start(PartitionId partition, JournalOffset needed, JournalOffset start)
    {
        if (needed < start)
            throw new DaybookException(ErrorCode.Truncated,
                $"The position continues at offset {needed} of partition {partition}, which was truncated before offset " +
                $"{start}. To start at the oldest remaining event, read without a position.");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    public static void End(PartitionId partition, ReadPlace place, JournalOffset end)
    {
        if (place.Next > end || (place.Next == end && place.Seen > 0))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The position lies beyond the head: it continues at offset {place.Next} of partition {partition}, which ends at " +
                $"{end}. If the book was restored from a backup, anything that was read after the backup is gone. Restart from " +
                "a known position.");
    }
}
