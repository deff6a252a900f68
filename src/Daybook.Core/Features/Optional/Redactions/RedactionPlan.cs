using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The content of an order to redact. Layout in docs/internals/journal-format.md.</summary>
/// <param name="Streams">The streams that store the events, or did until they expired.</param>
/// <param name="Events">Every stored copy of the events.</param>
/// <param name="Old">Recognizes the old values.</param>
/// <param name="Reason">See <see cref="EventRedacted"/>.</param>
/// <param name="User">See <see cref="EventRedacted"/>.</param>
/// <param name="At">See <see cref="EventRedacted"/>.</param>
internal sealed record RedactionPlan(
    IReadOnlyList<string> Streams, IReadOnlyList<EventPatch> Events, OldValues Old, string Reason, string? User, DateTimeOffset At)
{
    public const string Kind = "redaction";

    /// <summary>The tenant of the streams; null for none.</summary>
    public string? Tenant { get; init; }

    /// <summary>Whether doubtful matches stay. Orders of 0.4.0 and earlier lack it, and their dry run has listed those as changes.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CertainOnly { get; init; }

    public static RedactionPlan Parse(string json) => JsonSerializer.Deserialize(json, RedactionJson.Default.RedactionPlan)!;

    public string ToJson() => JsonSerializer.Serialize(this, RedactionJson.Default.RedactionPlan);

    /// <summary>Redactions of one stream's events have the same id, so that all partitions do them in the same order.</summary>
    public RemovalOrder ToOrder() => new($"{Kind}-{NameBasedId.Of(Kind, Streams[0]):N}", Kind, ToJson());

    public bool HasCommand(Guid id) => Events.Any(patch => patch.Command == id);

    /// <summary>The <see cref="EventPatch.Fields"/> that are headers of a command.</summary>
    public Dictionary<string, string> HeadersOf(Guid command) => Events.Where(patch => patch.Command == command)
        .SelectMany(patch => patch.Fields).Where(each => RedactedHeaders.AreNamedBy(each.Key)).Distinct().ToDictionary();

    /// <summary>The body of an event after the redaction; null if it stays as it is.</summary>
    public byte[]? Redact(string stream, long version, CommandId command, string type, ReadOnlySpan<byte> body) =>
        Events.FirstOrDefault(each => (each.Version, each.Command, each.Stream, each.Type) == (version, command.Value, stream, type))
            ?.Apply(body);

    /// <summary>An event after the redaction.</summary>
    public RecordedEvent Redact(RecordedEvent e) => RedactedHeaders.Redact(Events,
        Redact(e.Stream.Value, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span) is { } body ? e with { Data = body } : e);

    /// <summary>The new values in the command of a timer that the request has named, by their pointers in it; null for other timers.
    /// </summary>
    public Dictionary<string, string>? FieldsOfTimer(long version, Guid cause) =>
        Events.FirstOrDefault(each => each.Version == version && each.Command == cause && each.Type == EngineEvents.Scheduled)
            ?.Fields.ToDictionary(each => each.Key[Math.Max(0, each.Key.IndexOf('/', 1))..], each => each.Value);
}

/// <summary>One stored copy of an event, and its new values.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version.</param>
/// <param name="Command">Its command. An aborted transaction or a restored book may have another event at that version.</param>
/// <param name="Type">Its stored type name.</param>
/// <param name="Fields">The JSON of each new value, by its JSON Pointer. Those of <see cref="RedactedHeaders"/> apply to the whole
/// command.</param>
internal sealed record EventPatch(string Stream, long Version, Guid Command, string Type, IReadOnlyDictionary<string, string> Fields)
{
    /// <returns>Null if the body has these values already.</returns>
    public byte[]? Apply(ReadOnlySpan<byte> body) =>
        JsonValues.Replace(body, token => token.IsValue ? Fields.GetValueOrDefault(token.Pointer) : null);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RedactionPlan))]
internal sealed partial class RedactionJson : JsonSerializerContext;
