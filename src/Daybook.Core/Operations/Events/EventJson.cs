using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Daybook.Core.Operations;

/// <summary>An event as JSON, with everything that the book knows of it. What it does not have is left out. A body that is no JSON stands
/// as <c>base64</c> in place of <c>data</c>.</summary>
internal static class EventJson
{
    /// <summary>How it is written: characters of other languages stay as they are.</summary>
    public static JsonWriterOptions Options { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>An event on one line.</summary>
    public static string LineOf(RecordedEvent recorded)
    {
        using var line = new MemoryStream();
        using (var json = new Utf8JsonWriter(line, Options))
            Write(json, recorded);
        return Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length);
    }

    public static void Write(Utf8JsonWriter json, RecordedEvent recorded)
    {
        json.WriteStartObject();
        json.WriteString("stream", recorded.Stream.Value);
        json.WriteNumber("version", recorded.Version.Value);
        json.WriteString("type", recorded.Type);
        json.WriteNumber("partition", recorded.Position.Partition.Value);
        json.WriteNumber("offset", recorded.Position.Offset.Value);
        if (recorded.ContentType is { } contentType)
            json.WriteString("contentType", contentType);
        if (recorded.Tags is { } tags)
            Write(json, tags);
        Write(json, recorded.Metadata);
        Write(json, recorded.Data);
        json.WriteEndObject();
    }

    /// <summary>Reads what <see cref="Write(Utf8JsonWriter, RecordedEvent)"/> has written.</summary>
    /// <exception cref="KeyNotFoundException">Something is missing that every event has.</exception>
    public static RecordedEvent Read(JsonElement json) => new(
        new StreamId(json.GetProperty("stream").GetString()!), new StreamVersion(json.GetProperty("version").GetInt64()),
        new Position(new PartitionId(json.GetProperty("partition").GetInt32()), new JournalOffset(json.GetProperty("offset").GetInt64())),
        json.GetProperty("type").GetString()!, BodyOf(json),
        new EventMetadata
        {
            CommandId = new CommandId(json.GetProperty("commandId").GetGuid()),
            Time = json.GetProperty("time").GetDateTimeOffset(),
            CausationId = TextOf(json, "causationId"),
            CorrelationId = TextOf(json, "correlationId"),
            Tenant = TextOf(json, "tenant"),
            TraceParent = TextOf(json, "traceParent"),
            Headers = json.TryGetProperty("headers", out var headers)
                ? headers.EnumerateObject().ToDictionary(header => header.Name, header => header.Value.GetString()!) : null,
        })
    {
        Tags = json.TryGetProperty("tags", out var tags) ? [.. tags.EnumerateArray().Select(tag => tag.GetString()!)] : null,
        ContentType = TextOf(json, "contentType"),
    };

    private static string? TextOf(JsonElement json, string name) => json.TryGetProperty(name, out var text) ? text.GetString() : null;

    private static byte[] BodyOf(JsonElement json) => json.TryGetProperty("data", out var data)
        ? JsonMarshal.GetRawUtf8Value(data).ToArray() : json.GetProperty("base64").GetBytesFromBase64();

    private static void Write(Utf8JsonWriter json, IReadOnlyList<string> tags)
    {
        json.WriteStartArray("tags");
        foreach (var tag in tags)
            json.WriteStringValue(tag);
        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, EventMetadata metadata)
    {
        json.WriteString("commandId", metadata.CommandId.Value);
        json.WriteString("time", metadata.Time);
        foreach (var (name, value) in new[]
        {
            ("causationId", metadata.CausationId), ("correlationId", metadata.CorrelationId),
            ("tenant", metadata.Tenant), ("traceParent", metadata.TraceParent),
        })
        {
            if (value is not null)
                json.WriteString(name, value);
        }
        if (metadata.Headers is not { Count: > 0 } headers)
            return;
        json.WriteStartObject("headers");
        foreach (var (name, value) in headers)
            json.WriteString(name, value);
        json.WriteEndObject();
    }

    // The body is written as its owner wrote it, so numbers keep all digits.
    private static void Write(Utf8JsonWriter json, ReadOnlyMemory<byte> body)
    {
        if (IsJson(body.Span))
        {
            json.WritePropertyName("data");
            using var parsed = JsonDocument.Parse(body);
            parsed.RootElement.WriteTo(json);
        }
        else
        {
            json.WriteBase64String("base64", body.Span);
        }
    }

    private static bool IsJson(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        try
        {
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
