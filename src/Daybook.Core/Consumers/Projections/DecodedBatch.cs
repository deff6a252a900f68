namespace Daybook.Projections;

/// <summary>A decoded run of the feed, and the head as it was before it was asked for.</summary>
internal sealed record DecodedBatch(JournalOffset Next, JournalOffset Head, List<ProjectedEvent> Events)
{
    internal static readonly DecodedBatch Nothing = new(default, default, []);

    /// <summary>The first event that could not be decoded; null when all could.</summary>
    internal PoisonEventException? Poison { get; init; }

    /// <summary>The events that an operator had skipped.</summary>
    internal List<RecordedEvent> Skipped { get; } = [];
}
