using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Log;

/// <summary>
/// What an export has in place of expired and truncated events: their versions and times, and the snapshots that replace them. Both have
/// the form of an event, with the last version that they cover. An import stores them as the journal had them, never as events.
/// </summary>
internal static class Remains
{
    public const string GapType = "daybook.events-deleted.v1", SnapshotType = "daybook.snapshot.v1";

    /// <summary>Each missing event takes a few bytes of its entry while that is in memory.</summary>
    public const int MostEvents = 50_000;

    public static bool Are(RecordedEvent e) => e.Type is GapType or SnapshotType;

    /// <summary>Stands for the events after one version, up to another.</summary>
    public static IEnumerable<RecordedEvent> Gaps(StreamId stream, long after, long last, Position at, EventMetadata metadata)
    {
        for (var version = after; version < last;)
        {
            var gap = new GapBody((int)Math.Min(last - version, MostEvents));
            version += gap.Events;
            var body = JsonSerializer.SerializeToUtf8Bytes(gap, RemainsJson.Default.GapBody);
            yield return new(stream, new StreamVersion(version), at, GapType, body, metadata);
        }
    }

    public static RecordedEvent Snapshot(in SnapshotRecord snapshot, StreamId stream, Position at, EventMetadata metadata) => new(
        stream, new StreamVersion(snapshot.Version), at, SnapshotType,
        JsonSerializer.SerializeToUtf8Bytes(new(snapshot.Fingerprint, snapshot.State.ToArray()), RemainsJson.Default.SnapshotBody),
        metadata);

    /// <summary>How many versions of its stream an event takes.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the body is not what an export writes.</exception>
    public static int VersionsOf(RecordedEvent e) => e.Type switch
    {
        GapType => Read(e, RemainsJson.Default.GapBody).Events is > 0 and <= MostEvents and var count ? count : throw Damaged(e),
        SnapshotType => SnapshotIn(e).State is null ? throw Damaged(e) : 0,
        _ => 1,
    };

    public static SnapshotBody SnapshotIn(RecordedEvent e) => Read(e, RemainsJson.Default.SnapshotBody);

    private static T Read<T>(RecordedEvent e, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(e.Data.Span, type) ?? throw Damaged(e);
        }
        catch (JsonException)
        {
            throw Damaged(e);
        }
    }

    private static DaybookException Damaged(RecordedEvent e) => new(ErrorCode.InvalidArgument,
        $"A line of type '{e.Type}' stands for deleted events, but its body is not what an export writes. Export the tenant again.");
}

/// <summary>The body of a gap.</summary>
/// <param name="Events">How many events are missing.</param>
internal sealed record GapBody(int Events);

/// <summary>The body of a snapshot.</summary>
/// <param name="Fingerprint">The shape of the state, and its fold. It is text, because many programs round large numbers.</param>
/// <param name="State">The state's stored form.</param>
internal sealed record SnapshotBody(
    [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] long Fingerprint,
    byte[] State);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(GapBody))]
[JsonSerializable(typeof(SnapshotBody))]
internal sealed partial class RemainsJson : JsonSerializerContext;
