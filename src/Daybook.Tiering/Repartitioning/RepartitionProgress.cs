namespace Daybook.Tiering;

/// <summary>The progress of copying a book into a new one with a different number of partitions.</summary>
/// <param name="Records">The number of event log records copied to the new book so far. One record can hold several events.</param>
/// <param name="Total">
/// The number of event log records to copy to the new book, as currently known. One record can hold several events.
/// </param>
public readonly record struct RepartitionProgress(long Records, long Total);
