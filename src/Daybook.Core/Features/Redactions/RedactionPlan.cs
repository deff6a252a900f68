using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The content of an order to redact. Layout in docs/journal-format.md.</summary>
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

    /// <summary>The partitions that have the streams, or the outcomes of their commands. In a copy of the book, whose partitions
    /// may differ, all are searched.</summary>
    public IReadOnlyList<int> Partitions { get; init; } = [];

    /// <summary>The tenant of the streams; null for none.</summary>
    public string? Tenant { get; init; }

    public static RedactionPlan Of(RemovalOrder order) => JsonSerializer.Deserialize(order.Content, RedactionJson.Default.RedactionPlan)!;

    /// <summary>Redactions of one stream's events have the same id, so that all partitions do them in the same order.</summary>
    public RemovalOrder ToOrder() =>
        new($"{Kind}-{NameBasedId.Of(Kind, Streams[0]):N}", Kind, JsonSerializer.Serialize(this, RedactionJson.Default.RedactionPlan));

    public bool HasCommand(Guid id) => Events.Any(patch => patch.Command == id);

    /// <summary>The body of an event after the redaction; null if it stays as it is.</summary>
    public byte[]? Redact(string stream, long version, CommandId command, string type, ReadOnlySpan<byte> body)
    {
        if (Events.FirstOrDefault(each => each.Version == version && each.Command == command.Value && each.Stream == stream) is { } patch)
            return patch.Type == type ? patch.Apply(body) : null;
        return EngineEvents.OfTimers.Contains(type) ? RedactTimer(stream, command, body) : null;
    }

    /// <summary>An event after the redaction.</summary>
    public RecordedEvent Redact(RecordedEvent e) =>
        Redact(e.Stream.Value, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span) is { } body ? e with { Data = body } : e;

    /// <summary>The body of a timer's command after the redaction; null if it stays as it is.</summary>
    public byte[]? Redact(StoredCommand command, long version) =>
        Guid.TryParse(command.CausationId, out var cause) && HasScheduled(command.Id, version, cause)
            ? Old.Mask(command.Body, HasCommand(cause))
            : null;

    /// <summary>Whether one of the streams has scheduled a command. Its id follows from the stream, the version and its cause.</summary>
    private bool HasScheduled(Guid command, long version, Guid cause) => Streams.Any(stream => command == TimerTable.CommandIdOf(
        new(new(stream), new(version), default, EngineEvents.Scheduled, default, new() { CommandId = new(cause), Time = default })));

    private byte[]? RedactTimer(string stream, CommandId command, ReadOnlySpan<byte> body)
    {
        if (Streams.Contains(stream))
            return Old.Mask(body, HasCommand(command.Value), below: "body");

        // The partition's own stream has copies of commands, for timers that have failed or were redacted before.
        if (body.IndexOf("\"causationId\""u8) < 0 || JsonValues.Read(body) is not { } tokens)
            return null;
        return Guid.TryParse(Find("id"), out var id) && long.TryParse(Find("version"), CultureInfo.InvariantCulture, out var version)
            && Guid.TryParse(Find("causationId"), out var cause) && HasScheduled(id, version, cause)
            ? Old.Mask(body, HasCommand(cause), below: "body")
            : null;

        string? Find(string name) => tokens.Find(token => token.IsValue && token.Member == name && !token.Path.Contains("body"))?.Text;
    }
}

/// <summary>One stored copy of an event, and its new values.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version.</param>
/// <param name="Command">Its command. An aborted transaction or a restored book may have another event at that version.</param>
/// <param name="Type">Its stored type name.</param>
/// <param name="Fields">The JSON of each new value, by its JSON Pointer.</param>
internal sealed record EventPatch(string Stream, long Version, Guid Command, string Type, IReadOnlyDictionary<string, string> Fields)
{
    /// <returns>Null if the body has these values already.</returns>
    public byte[]? Apply(ReadOnlySpan<byte> body) =>
        JsonValues.Replace(body, token => token.IsValue ? Fields.GetValueOrDefault(token.Pointer) : null);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RedactionPlan))]
internal sealed partial class RedactionJson : JsonSerializerContext;
