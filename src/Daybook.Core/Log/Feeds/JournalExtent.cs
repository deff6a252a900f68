namespace Daybook.Core.Log;

/// <summary>What a reader by transaction must know of a journal before it starts.</summary>
/// <param name="Start">The first record that is kept.</param>
/// <param name="End">The offset after the last.</param>
/// <param name="CopiedEnd">The offset after the records that re-partitioning placed; 0 if there are none.</param>
/// <param name="FormerBook">The book that they come from; empty if there are none.</param>
/// <param name="BeganWithoutEvents">Whether that book had lost events.</param>
internal sealed record JournalExtent(
    JournalOffset Start, JournalOffset End, JournalOffset CopiedEnd, Guid FormerBook, bool BeganWithoutEvents)
{
    /// <summary>Whether it comes from the ledgers, which may not show the last records until the partition has an owner again.</summary>
    public bool MayEndLater { get; init; }

    /// <inheritdoc cref="FeedRange.TakesFilters"/>
    public bool TakesFilters { get; init; } = true;

    /// <summary>Whether whole records may be missing, and not only their events.</summary>
    public bool MayLackRecords => Start.Value > 0 || BeganWithoutEvents;

    public static JournalExtent Of(PartitionId partition, JournalManifest manifest, JournalOffset end, FormerPositions? former) => new(
        manifest.Start, end, former?.CopiedEndOf(partition) ?? default, former?.Book ?? Guid.Empty,
        manifest.BeganWithoutEvents);
}
