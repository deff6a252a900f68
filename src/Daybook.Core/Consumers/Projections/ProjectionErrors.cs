namespace Daybook.Projections;

/// <summary>The errors of the projection contract, worded once for every sink.</summary>
public static class ProjectionErrors
{
    private const string ForeignMark = "Daybook.ForeignReadModel";

    /// <summary>A later owner claimed the partition, or this one never did.</summary>
    public static DaybookException Stale(ProjectionId projection, PartitionId partition, Epoch epoch, Epoch claimed) =>
        new CheckpointRules(projection).Stale(partition, epoch, claimed);

    /// <summary>The checkpoint of the read model belongs to another book.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="place">Where the read model is, for people.</param>
    /// <param name="found">The id of the book that its checkpoints belong to.</param>
    /// <param name="book">The id of this book.</param>
    /// <param name="cure">How to have it rebuilt there.</param>
    public static DaybookException OtherBook(ProjectionId projection, string place, string? found, string? book, string cure) =>
        new(ErrorCode.OtherBook,
        $"The read model of projection {projection} in {place} was folded from book {found}, but this is book {book}: the data folder or " +
        "cluster was deleted, replaced or restored, or two books share the read models. Nothing was changed. To keep the read model, " +
        $"restore the data of book {found}; to rebuild it from book {book}, {cure}, then restart.")
        {
            Data = { [ForeignMark] = book is not null && found?.StartsWith(book, StringComparison.Ordinal) == false },
        };

    /// <summary>What a sink keeps as the book of a checkpoint that counts records which the book's journal has lost.</summary>
    /// <param name="book">The id of the book; null where the sink does not know it.</param>
    /// <param name="head">The offset from which on the journal had no records.</param>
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

    /// <summary>A batch starts behind the checkpoint; applying it would skip what lies between.</summary>
    public static DaybookException Gap(ProjectionId projection, ProjectionBatch batch, JournalOffset checkpoint)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return new CheckpointRules(projection).Gap(batch, checkpoint);
    }
}
