using System.Buffers;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>Reads and writes the events of timers without the application's serializer, which chooses the case of names and the form of
/// times. The methods that read return null for a body that is not JSON of the expected form.</summary>
internal static class TimerBodies
{
    /// <summary>The timer that an event sets or cancels.</summary>
    public static Guid? TimerOf(RecordedEvent recorded) =>
        Parse(recorded) is { } body && Member(body, "name")?.Value is { ValueKind: JsonValueKind.String } name
        && (recorded.Type != EngineEvents.Scheduled || Member(body, "at") is not null)
            ? TimerTable.TimerOf(recorded, name.GetString()!)
            : null;

    /// <summary>The timers that an event ends, each with the version that set it.</summary>
    public static List<(Guid Timer, long Version)>? EndedBy(RecordedEvent recorded)
    {
        if (Parse(recorded) is not { } body || Member(body, "timers")?.Value is not { ValueKind: JsonValueKind.Array } timers)
            return null;
        List<(Guid, long)> ended = [];
        foreach (var each in timers.EnumerateArray())
        {
            if (Member(each, "timer")?.Value is not { ValueKind: JsonValueKind.String } id || !id.TryGetGuid(out var timer)
                || Member(each, "version")?.Value is not { } number || !long.TryParse(number.ToString(), null, out var version))
                return null;
            ended.Add((timer, version));
        }
        return ended;
    }

    /// <summary>Whether an event hands a timer to <see cref="FailedTimers"/>.</summary>
    public static bool HasFailed(RecordedEvent recorded) => recorded.Type == EngineEvents.Ended && !CustomHeaders.IsCopy(recorded.Metadata)
        && Parse(recorded) is { } body && Member(body, "failed")?.Value.ValueKind == JsonValueKind.Object;

    /// <summary>The body of a <see cref="TimersEnded"/>.</summary>
    /// <param name="sample">An event that sets a timer. The names get its case.</param>
    /// <param name="scheduled">The events that set the timers to end. <see cref="TimerOf"/> must be able to read them.</param>
    public static byte[] End(RecordedEvent sample, IEnumerable<RecordedEvent> scheduled)
    {
        var (like, buffer) = (Member(Parse(sample)!.Value, "name")!.Value.Name, new ArrayBufferWriter<byte>());
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            writer.WriteStartArray(Cased("Timers", like));
            foreach (var (timer, e) in scheduled.Select(e => (TimerOf(e)!.Value, e)).OrderBy(each => (each.Value, each.e.Version)))
            {
                writer.WriteStartObject();
                writer.WriteString(Cased("Timer", like), timer);
                Member(Parse(e)!.Value, "at")!.Value.WriteTo(writer);
                writer.WriteNumber(Cased("Version", like), e.Version.Value);
                writer.WriteEndObject();
            }
            writer.WriteEndArray();
            writer.WriteEndObject();
        }
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Finds a member of an object, whatever the case of its name.</summary>
    public static JsonProperty? Member(JsonElement json, string name) => json.ValueKind != JsonValueKind.Object ? null
        : json.EnumerateObject().Cast<JsonProperty?>().FirstOrDefault(each => name.Equals(each?.Name, StringComparison.OrdinalIgnoreCase));

    private static string Cased(string name, string like) =>
        char.IsLower(like[0]) ? name.ToLowerInvariant() : char.IsUpper(like[1]) ? name.ToUpperInvariant() : name;

    /// <summary>A command at the serializer's depth limit is one level deeper in its timer's event.</summary>
    private static JsonElement? Parse(RecordedEvent recorded)
    {
        try
        {
            return JsonElement.Parse(recorded.Data.Span, new JsonDocumentOptions { MaxDepth = 1000 });
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
