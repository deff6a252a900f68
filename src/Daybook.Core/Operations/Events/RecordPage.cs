using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Events exactly as they are stored, for programs such as the <c>daybook</c> tool.</summary>
/// <param name="Events">The events, oldest first.</param>
/// <param name="Next">The version or offset to continue at; null after the last event of a stream.</param>
/// <param name="Start">The first retained offset of the partition, if its range was requested.</param>
/// <param name="End">The offset after its last record, if its range was requested.</param>
[JsonConverter(typeof(Converter))]
internal sealed record RecordPage(IReadOnlyList<RecordedEvent> Events, long? Next = null, long? Start = null, long? End = null)
{
    private const int MaxEvents = 1000;
    private const int EnoughBytes = 1 << 20;

    /// <summary>Shorter than the timeout of clients.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(10);

    /// <summary>Bodies are nested in the page, so it may be deeper than the default limit.</summary>
    private static readonly RecordPageJson s_json = new(new JsonSerializerOptions { Encoder = EventJson.Options.Encoder, MaxDepth = 1000 });

    /// <summary>The events of a <c>stream</c>, optionally <c>from</c> a version.</summary>
    public static Query<RecordPage> OfStream { get; } =
        Query.OfRunningBook("api/records?stream&[from]", s_json.RecordPage, ReadStreamAsync);

    /// <summary>The events of about <c>count</c> records <c>from</c> an offset, as a long poll. Without an offset, the range.</summary>
    public static Query<RecordPage> OfPartition { get; } =
        Query.OfRunningBook("api/records/{partition:int}?[from]&[count]", s_json.RecordPage, ReadPartitionAsync);

    private static async Task<RecordPage> ReadStreamAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (stream, from) = (new StreamId(arguments.Required<string>("stream")), new StreamVersion(arguments.Optional<long>("from") ?? 1));
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (events, bytes) = (new List<RecordedEvent>(), 0L);
        await foreach (var recorded in client.Partitions.ReadEventsAsync(stream, from, ReadDirection.Forwards, cancellationToken)
            .ConfigureAwait(false))
        {
            if (events.Count == MaxEvents || bytes >= EnoughBytes)
                return new RecordPage(events, recorded.Version.Value);
            events.Add(recorded);
            bytes += recorded.Data.Length;
        }
        return new RecordPage(events);
    }

    private static async Task<RecordPage> ReadPartitionAsync(
        RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var partitions = (await book.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions;
        var partition = new PartitionId(arguments.Required<int>("partition"));
        RequestCheck.Partition(partition, partitions.Map.Count);
        if (arguments.Optional<long>("from") is not { } from)
        {
            var range = await partitions.RangeAsync(partition, cancellationToken).ConfigureAwait(false);
            return new RecordPage([], Start: range.Start.Value, End: range.End.Value);
        }
        using var timeout = new CancellationTokenSource(s_longestWait, book.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var batch = await new FeedRpc(partition, new JournalOffset(from), arguments.Optional<int>("count") ?? MaxEvents)
            .ReadAsync(partitions, linked.Token).ConfigureAwait(false);
        return new RecordPage(batch.Events, batch.Next.Value);
    }

    internal sealed class Converter : JsonConverter<RecordPage>
    {
        public override RecordPage Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var page = JsonElement.ParseValue(ref reader);
            return new([.. page.GetProperty("events").EnumerateArray().Select(EventJson.Read)], Find("next"), Find("start"), Find("end"));

            long? Find(string name) => page.TryGetProperty(name, out var number) ? number.GetInt64() : null;
        }

        public override void Write(Utf8JsonWriter writer, RecordPage value, JsonSerializerOptions options)
        {
            writer.WriteStartObject();
            foreach (var (name, number) in new[] { ("next", value.Next), ("start", value.Start), ("end", value.End) })
            {
                if (number is not null)
                    writer.WriteNumber(name, number.Value);
            }
            writer.WriteStartArray("events");
            foreach (var recorded in value.Events)
                EventJson.Write(writer, recorded);
            writer.WriteEndArray();
            writer.WriteEndObject();
        }
    }
}

[JsonSerializable(typeof(RecordPage))]
internal sealed partial class RecordPageJson : JsonSerializerContext;
