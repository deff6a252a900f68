using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>Where a reader of all streams finds the partitions.</summary>
internal interface IFeedSource
{
    /// <summary>How many partitions there are.</summary>
    int Partitions => Map.Count;

    PartitionMap Map { get; }

    /// <summary>Ends the waits of readers.</summary>
    BookClosing Closing { get; }

    /// <summary>Counts the batches of readers.</summary>
    MemoryAccount Memory { get; }

    /// <summary>The id of the book.</summary>
    ValueTask<Guid> BookAsync(CancellationToken cancellationToken);

    /// <summary>Where the positions of the book lie here from which this one was made; null where there is none,
    /// or it cannot be known.</summary>
    ValueTask<FormerPositions?> FormerAsync(CancellationToken cancellationToken) => default;

    /// <summary>The version of the last removal's announcement; null if there is none.</summary>
    ValueTask<long?> LastRemovalAsync(CancellationToken cancellationToken);

    /// <summary>Finds a partition's feed, and what it holds now.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="wanted">What a reader has seen of it: if the end is not known to be that far,
    /// it is looked at again for a while.</param>
    /// <param name="filter">Returns what each read may skip; null for a reader of all events.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<MeasuredFeed> MeasureAsync(
        PartitionId partition, JournalOffset wanted, Func<RangeFilter?>? filter, CancellationToken cancellationToken);
}

/// <summary>A feed, and what it held when it was opened.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Start">The first record that is kept.</param>
/// <param name="End">The offset after the last.</param>
/// <param name="ReadAsync">Reads on, see <see cref="IEventFeed.ReadAsync"/>.</param>
internal sealed record MeasuredFeed(
    PartitionId Partition, JournalOffset Start, JournalOffset End,
    Func<JournalOffset, ReadLimit, CancellationToken, ValueTask<FeedBatch>> ReadAsync);
