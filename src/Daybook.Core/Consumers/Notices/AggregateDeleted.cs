using Daybook.Projections;

namespace Daybook;

/// <summary>
/// A built-in event that reports that an aggregate was deleted for good. Handle it in projections to remove what they have of it, and
/// forward it to other systems.
/// </summary>
/// <remarks>It follows the aggregate's last event in its partition, and may occur more than once.</remarks>
/// <param name="Stream">The aggregate's stream. It never gets another event.</param>
/// <param name="User">The operator who deleted it with the tool or the dashboard; null if code did.</param>
/// <param name="At">When the deletion began.</param>
[EventType(Type, ChangesState = false)]
public sealed record AggregateDeleted(string Stream, string? User, DateTimeOffset At) : IAboutName
{
    internal const string Type = "daybook.aggregate-deleted.v1";

    bool IAboutName.IsAboutEvents => true;

    StreamId IAboutName.Name() => new(Stream);

    object IAboutName.About(StreamId name) => this with { Stream = name.Value };
}
