using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>An event as JSON, with everything that the book knows of it, in the published order. What it does not have is left out. A body
/// that is not JSON is written as <c>base64</c> instead of <c>data</c>.</summary>
internal sealed partial record EventJson(
    string Stream, long Version, string Type, int Partition, long Offset, string? ContentType, IReadOnlyList<string>? Tags,
    Guid CommandId, DateTimeOffset Time, string? CausationId, string? CorrelationId, string? Tenant, string? TraceParent,
    IReadOnlyDictionary<string, string>? Headers,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Data, byte[]? Base64)
{
    /// <summary>Whether the stored bytes are <see cref="Data"/> as the default serializer escapes it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Escaped { get; init; }

    /// <summary>The stored bytes, if they differ from <see cref="Data"/> in any other way.</summary>
    public byte[]? Raw { get; init; }

    /// <summary>In an export: the same text on all events of one command.</summary>
    public string? Transaction { get; init; }

    /// <summary>In an export: how many lines the command has without filters.</summary>
    public int? TransactionEvents { get; init; }

    /// <summary>In an export: a text by which commands sort in the book's order.</summary>
    public string? Order { get; init; }

    /// <summary>In an export: a number by which the events of a command sort as they were emitted.</summary>
    public int? Rank { get; init; }

    /// <summary>In an export: whether the command may have had further events, which expired or were truncated.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksEvents { get; init; }

    /// <summary>In an export, on an event that sets a timer: <see cref="PendingTimer"/> or <see cref="EndedTimer"/>.</summary>
    public string? Timer { get; init; }

    /// <summary>On the first line of an export: <see cref="ExportedBook.Partitions"/>.</summary>
    public int? BookPartitions { get; init; }

    /// <summary>On the first line of an export: <see cref="ExportedBook.Placement"/>.</summary>
    public string? BookPlacement { get; init; }

    /// <summary>On the first line of an export: <see cref="ExportedBook.Records"/>.</summary>
    public IReadOnlyDictionary<string, byte[]>? BookRecords { get; init; }

    /// <summary>This event as the first line of an export.</summary>
    public EventJson Describing(ExportedBook book) =>
        this with { BookPartitions = book.Partitions, BookPlacement = book.Placement, BookRecords = book.Records };

    public static EventJson Of(RecordedEvent recorded)
    {
        var (position, metadata) = (recorded.Position, recorded.Metadata);
        var line = new EventJson(
            recorded.Stream.Value, recorded.Version.Value, recorded.Type, position.Partition.Value, position.Offset.Value,
            recorded.ContentType, recorded.Tags, metadata.CommandId.Value, metadata.Time, metadata.CausationId, metadata.CorrelationId,
            metadata.Tenant, metadata.TraceParent, metadata.Headers is { Count: > 0 } headers ? headers : null,
            Data: default, Base64: null);
        var body = recorded.Data.Span;
        return JsonBodies.Parse(body) switch
        {
            { } json when JsonBodies.IsPrintedAsStored(json, body) => line with { Data = json },
            { } json when body.SequenceEqual(JsonBodies.Escaped(json)) => line with { Data = json, Escaped = true },
            { } json when JsonBodies.IsJsonType(recorded.ContentType) || json.ValueKind is JsonValueKind.Object or JsonValueKind.Array =>
                line with { Data = json, Raw = body.ToArray() },
            _ => line with { Base64 = body.ToArray() },
        };
    }

    /// <summary>An event with the place of its own record, and its stored rank.</summary>
    public static EventJson WithPlace(RecordedEvent recorded) =>
        Of(recorded) with { Order = OrderKey.Of(recorded).ToString(), Rank = recorded.Rank.IsStored ? recorded.Rank.Value : null };

    /// <summary>Sorts the lines of a command by their ranks. Each stream keeps its order, even if somebody has edited them.</summary>
    public static List<RecordedEvent> AsEmitted(List<RecordedEvent> events)
    {
        if (events.Count == 1)
            return events;
        var streams = events.GroupBy(e => e.Stream).ToDictionary(stream => stream.Key, stream => new Queue<RecordedEvent>(stream));
        return [.. events.OrderBy(e => e.Rank.Value).Select(e => streams[e.Stream].Dequeue())];
    }

    /// <summary>A stored body for any view of an event; null if it is not JSON. Its numbers keep all their digits.</summary>
    public static JsonElement? ParseBody(ReadOnlySpan<byte> body) => JsonBodies.Parse(body);

    /// <summary>A body without the differences that only whitespace and escapes make.</summary>
    public static ReadOnlySpan<byte> Printed(ReadOnlySpan<byte> body) =>
        JsonBodies.Parse(body) is { } json ? JsonBodies.Printed(json) : body;

    /// <summary>Applies the limits of an append to an event that comes from a file.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no book could have recorded it.</exception>
    public static void Check(RecordedEvent e)
    {
        RequestCheck.Events([new EventData(e.Type, e.Data) { ContentType = e.ContentType }], int.MaxValue);
        _ = VersionsOf(e);
        _ = RequestCheck.Command(e.Metadata.CommandId, new CommandOptions
        {
            CausationId = e.Metadata.CausationId, CorrelationId = e.Metadata.CorrelationId, Tenant = e.Metadata.Tenant,
            Headers = e.Metadata.Headers,
        });
    }

    public string ToLine() => JsonSerializer.Serialize(this, RecordPageJson.Relaxed.EventJson);

    public RecordedEvent ToEvent() => ToEvent(Base64 is null ? JsonMarshal.GetRawUtf8Value(Data) : default);

    /// <param name="data">The text of <see cref="Data"/>.</param>
    public RecordedEvent ToEvent(ReadOnlySpan<byte> data) => new(
        new StreamId(Stream), new StreamVersion(Version), new Position(new PartitionId(Partition), new JournalOffset(Offset)), Type,
        Base64 ?? StoredBytesOf(data),
        new EventMetadata
        {
            CommandId = new CommandId(CommandId),
            Time = Time,
            CausationId = CausationId,
            CorrelationId = CorrelationId,
            Tenant = Tenant,
            TraceParent = TraceParent,
            Headers = Headers,
            Origin = new() { Sequence = OrderKey.SequenceIn(Order) },
        })
    {
        Tags = Tags,
        ContentType = ContentType,
        Rank = new(Rank ?? 0, IsStored: Rank is not null),
    };

    /// <summary>If somebody has edited <c>data</c>, then <c>raw</c> is out of date and must not bring the old value back.</summary>
    private byte[] StoredBytesOf(ReadOnlySpan<byte> data) =>
        Raw is not null && Printed(Raw).SequenceEqual(Printed(data)) ? Raw
        : Escaped && JsonBodies.Parse(data) is { } json ? JsonBodies.Escaped(json)
        : data.ToArray();
}
