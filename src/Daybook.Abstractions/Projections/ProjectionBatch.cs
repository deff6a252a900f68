namespace Daybook.Projections;

/// <summary>A batch of consecutive events from one partition, for a projection to apply to its read model.</summary>
/// <remarks>A read model store rejects a batch whose epoch is lower than one that it has seen.</remarks>
/// <param name="Partition">The partition of the book that the events come from.</param>
/// <param name="Epoch">
/// The fencing token of the process that sends the batch: a number that increases whenever the partition gets a new owner.
/// </param>
/// <param name="First">The offset in the partition's event log at which this batch starts.</param>
/// <param name="Next">
/// The offset in the partition's event log at which the next batch starts. Save it atomically with the read model's changes, so that the
/// projection can resume there.
/// </param>
/// <param name="Events">
/// The events to apply, in order. The list can be empty, for example if this part of the event log holds only Daybook's internal data.
/// </param>
public sealed record ProjectionBatch(
    PartitionId Partition,
    Epoch Epoch,
    JournalOffset First,
    JournalOffset Next,
    IReadOnlyList<ProjectedEvent> Events)
{
    /// <summary>
    /// The events that were left out of this batch because an administrator told the projection to skip them. Default: none.
    /// </summary>
    /// <remarks>They are not in <see cref="Events"/>, and are recorded with the checkpoint.</remarks>
    public IReadOnlyList<RecordedEvent> Skipped { get; init; } = [];

    /// <summary>Whether it has events of all partitions, for code that expects those of one.</summary>
    internal bool NeedsSplitting { get; init; }

    /// <summary>Applies its events to different documents at the same time; null if that is not allowed.</summary>
    internal Scheduling.IPartRunner? FoldRunner { get; init; }

    /// <summary>The batches for a projection's own code: itself, or each sequence of events of one partition.</summary>
    internal IEnumerable<ProjectionBatch> Parts()
    {
        if (!NeedsSplitting)
        {
            yield return this;
            yield break;
        }
        for (int start = 0, end = 0; start < Events.Count; start = end)
        {
            var (partition, first) = Events[start].Recorded.Position;
            while (end < Events.Count && Events[end].Recorded.Position.Partition == partition)
                end++;
            yield return new(partition, Epoch, first, Events[end - 1].Recorded.Position.Offset.Plus(1), [.. Events.Take(start..end)]);
        }
    }
}

/// <summary>An event as a projection receives it, in both deserialized and stored form.</summary>
/// <param name="Body">The deserialized event, converted (upcast) to its current type.</param>
/// <param name="Recorded">The event as stored, with stream, version, position and metadata.</param>
public readonly record struct ProjectedEvent(object Body, RecordedEvent Recorded)
{
    /// <summary>Keys with these prefixes look like a tenant's, but are ordinary keys in this book; null for none.</summary>
    internal IReadOnlyList<string>? AllowedPrefixes { get; init; }

    /// <summary>Whether it is a notice that the consumer may not know. A projection that fails at it passes over it.</summary>
    internal bool IsTentative { get; init; }

    /// <summary>Whether it is the deletion of a tenant that the code of a document projection handles.</summary>
    internal bool IsHandledDeletion { get; init; }

    /// <summary>Whether it changes when another subject than its stream is forgotten.</summary>
    internal bool HasOtherSubject { get; init; }
}
