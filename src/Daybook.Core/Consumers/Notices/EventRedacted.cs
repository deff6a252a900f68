using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>A built-in event that reports that fields of a stored event were redacted (overwritten).</summary>
/// <remarks>
/// It follows the redacted event in its partition, once for each stream that stores that event. A projection or reaction gets it if it
/// handles this type; see <see cref="ReceivesEngineEventsAttribute"/>.
/// </remarks>
/// <param name="Stream">The stream that contains the redacted event.</param>
/// <param name="Version">The redacted event's version, which is its sequence number in its stream.</param>
/// <param name="Fields">
/// The overwritten fields. Each key is a field's path in the stored event (a JSON Pointer), and each value is the field's new JSON.
/// </param>
/// <param name="Reason">The reason that was given for redacting (overwriting) the event's fields.</param>
/// <param name="User">The user responsible for the redaction, or null if the request named none.</param>
/// <param name="At">When the redaction was started.</param>
[EventType(EngineEvents.Redacted, ChangesState = false)]
public sealed record EventRedacted(
    string Stream, long Version, IReadOnlyDictionary<string, string> Fields, string Reason, string? User, DateTimeOffset At)
    : IAboutName
{
    bool IAboutName.IsAboutEvents => true;

    StreamId IAboutName.Name() => new(Stream);

    object IAboutName.About(StreamId name) => this with { Stream = name.Value };
}
