namespace Daybook.Tiering;

/// <summary>The progress of repartitioning a book.</summary>
/// <param name="Records">The number of records copied to the new book.</param>
/// <param name="Total">The current total number of records to copy.</param>
public readonly record struct RepartitionProgress(long Records, long Total);
