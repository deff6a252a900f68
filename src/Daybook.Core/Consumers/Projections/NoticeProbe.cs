using System.Collections.Concurrent;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// Decides about the engine's events for a consumer whose code cannot be read completely. It shows the event to the consumer's selector,
/// and then an event that no code can know. A selector that tells them apart handles the event. One that takes both gets a redaction
/// tentatively. Safe for many threads.
/// </summary>
/// <param name="selects">Whether the consumer takes an event; it may throw.</param>
internal sealed class NoticeProbe(Func<ProjectedEvent, bool> selects)
{
    /// <summary>The notices that were delivered tentatively, and whether the consumer has failed at them.</summary>
    private readonly ConcurrentDictionary<Position, bool> _tentative = new();
    private int _hasLogged;

    /// <summary>Whether the selector treats an event differently from one that it cannot know.</summary>
    public bool Recognizes(ProjectedEvent projected) => Ask(projected) is var answer && answer != false && answer != AskUnknown(projected);

    /// <summary>The event as the consumer gets it; null if it does not.</summary>
    public ProjectedEvent? Admit(ProjectedEvent projected, string consumer, ILogger logger)
    {
        var answer = Ask(projected);
        if (answer == false)
            return null;
        if (answer != AskUnknown(projected))
            return projected;
        // A cancellation is no notice: it is frequent, and code that takes every event would count it as one of its stream.
        if (answer is null || projected.Recorded.Type != EngineEvents.Redacted)
            return null;
        _tentative.TryAdd(projected.Recorded.Position, false);
        if (Interlocked.Exchange(ref _hasLogged, 1) == 0)
            logger.MayHandleRedactions(consumer);
        return projected with { IsTentative = true };
    }

    /// <summary>Notes that a projection has failed at an event.</summary>
    /// <returns>Whether the event was tentative. It is then left out when it is read again.</returns>
    public bool Excuse(RecordedEvent recorded) =>
        recorded.Type == EngineEvents.Redacted && (_tentative.TryUpdate(recorded.Position, true, false) || IsExcused(recorded));

    public bool IsExcused(RecordedEvent recorded) => _tentative.GetValueOrDefault(recorded.Position);

    private bool? AskUnknown(ProjectedEvent like) =>
        Ask(like with { Body = new UnknownEvent(), Recorded = like.Recorded with { Type = EngineEvents.Unknown } });

    /// <returns>Null if the selector throws.</returns>
    private bool? Ask(ProjectedEvent projected)
    {
        try
        {
            return selects(projected);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    [EventType(EngineEvents.Unknown, ChangesState = false)]
    private sealed record UnknownEvent;
}
