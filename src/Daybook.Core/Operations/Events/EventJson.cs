using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>An event as JSON, with everything that the book knows of it, in the published order. What it does not have is left out. A body
/// that is not JSON is written as <c>base64</c> instead of <c>data</c>.</summary>
internal sealed record EventJson(
    string Stream, long Version, string Type, int Partition, long Offset, string? ContentType, IReadOnlyList<string>? Tags,
    Guid CommandId, DateTimeOffset Time, string? CausationId, string? CorrelationId, string? Tenant, string? TraceParent,
    IReadOnlyDictionary<string, string>? Headers,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Data, byte[]? Base64)
{
    public static EventJson Of(RecordedEvent recorded)
    {
        var (position, metadata, data) = (recorded.Position, recorded.Metadata, ParseBody(recorded.Data.Span));
        return new EventJson(
            recorded.Stream.Value, recorded.Version.Value, recorded.Type, position.Partition.Value, position.Offset.Value,
            recorded.ContentType, recorded.Tags, metadata.CommandId.Value, metadata.Time, metadata.CausationId, metadata.CorrelationId,
            metadata.Tenant, metadata.TraceParent, metadata.Headers is { Count: > 0 } headers ? headers : null,
            data.GetValueOrDefault(), data is null ? recorded.Data.ToArray() : null);
    }

    /// <summary>An event on one line.</summary>
    public static string LineOf(RecordedEvent recorded) => JsonSerializer.Serialize(Of(recorded), RecordPageJson.Relaxed.EventJson);

    /// <summary>A stored body for any view of an event; null if it is not JSON. Its numbers keep all their digits.</summary>
    public static JsonElement? ParseBody(ReadOnlySpan<byte> body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public RecordedEvent ToEvent() => new(
        new StreamId(Stream), new StreamVersion(Version), new Position(new PartitionId(Partition), new JournalOffset(Offset)), Type,
        Base64 ?? JsonMarshal.GetRawUtf8Value(Data).ToArray(),
        new EventMetadata
        {
            CommandId = new CommandId(CommandId),
            Time = Time,
            CausationId = CausationId,
            CorrelationId = CorrelationId,
            Tenant = Tenant,
            TraceParent = TraceParent,
            Headers = Headers,
        })
    {
        Tags = Tags,
        ContentType = ContentType,
    };
}
