namespace Daybook.Projections;

/// <summary>Creates the standard exceptions for implementers of read model stores, so that all stores use the same messages.</summary>
public static class ProjectionErrors
{
    private const string ForeignMark = "Daybook.ForeignReadModel";

    /// <summary>
    /// Creates the exception to throw when a process writes to a read model for a partition that it does not own, as after a failover.
    /// </summary>
    /// <remarks>Either a newer owner took over, or the writer never claimed the partition.</remarks>
    public static DaybookException Stale(ProjectionId projection, PartitionId partition, Epoch epoch, Epoch claimed) =>
        new CheckpointRules(projection).Stale(partition, epoch, claimed);

    /// <summary>Creates the exception for a read model that was built from the events of a different event store (book).</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="place">A description of the read model's location.</param>
    /// <param name="found">The id of the book that its checkpoints belong to.</param>
    /// <param name="book">The id of this book.</param>
    /// <param name="cure">Instructions for rebuilding the read model.</param>
    public static DaybookException OtherBook(ProjectionId projection, string place, string? found, string? book, string cure) =>
        new(ErrorCode.OtherBook,
        $"The read model of projection {projection} in {place} was folded from book {found}, but this is book {book}: the data folder or " +
        "cluster was deleted, replaced or restored, or two books share the read models. Nothing was changed. To keep the read model, " +
        $"restore the data of book {found}; to rebuild it from book {book}, {cure}, then restart.")
        {
            Data = { [ForeignMark] = book is not null && found?.StartsWith(book, StringComparison.Ordinal) == false },
        };

    /// <summary>
    /// Returns a marker for a read model that contains events which the book has lost, as after restoring an older backup. A read model
    /// store saves it in place of the book's id, so that the read model is rejected from then on.
    /// </summary>
    /// <param name="book">The id of the book; null where the sink does not know it.</param>
    /// <param name="head">The first offset that the journal lacks.</param>
    public static string LostFrom(string? book, JournalOffset head) => $"{book} with records from offset {head} on that this book's " +
        "journal has lost";

    /// <summary>The checkpoint counts records that the journal has lost.</summary>
    internal static DaybookException BeyondHead(ProjectionId projection, PartitionId partition, JournalOffset at, JournalOffset head) =>
        new(ErrorCode.Corrupted,
            $"The checkpoint {at} of projection {projection} lies beyond the head {head} of partition {partition}: its journal was " +
            "restored from a backup, or lost its end. The read model contains data from the lost records and can no longer be used, even " +
            "after the journal grows past the checkpoint. Remove its read model and restart to rebuild it.");

    /// <summary>Whether an error is about a different book, and not about records that this book has lost.</summary>
    internal static bool IsForeign(Exception? error) => error is DaybookException && error.Data[ForeignMark] is true;

    /// <summary>
    /// Creates the exception for a batch that would skip events, because it starts beyond the projection's saved position.
    /// </summary>
    public static DaybookException Gap(ProjectionId projection, ProjectionBatch batch, JournalOffset checkpoint)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return new CheckpointRules(projection).Gap(batch, checkpoint);
    }
}
