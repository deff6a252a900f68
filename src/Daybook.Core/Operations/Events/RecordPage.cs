using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Events exactly as they are stored, for programs such as the <c>daybook</c> tool.</summary>
/// <param name="Events">The events, oldest first.</param>
/// <param name="Next">The version or offset to continue at; null after the last event of a stream.</param>
/// <param name="Start">The first retained offset of the partition, if its range was requested.</param>
/// <param name="End">The offset after its last record, if its range was requested.</param>
internal sealed record RecordPage(
    [property: JsonPropertyOrder(1)] IReadOnlyList<EventJson> Events, long? Next = null, long? Start = null, long? End = null)
{
    private const int MaxEvents = 1000;
    private const int EnoughBytes = 1 << 20;

    /// <summary>Shorter than the timeout of clients.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(10);

    /// <summary>The events of a <c>stream</c>, optionally <c>from</c> a version.</summary>
    public static Query<RecordPage> OfStream { get; } =
        Query.OfRunningBook("api/records?stream&[from]", RecordPageJson.Relaxed.RecordPage, ReadStreamAsync);

    /// <summary>The events of about <c>count</c> records <c>from</c> an offset, as a long poll. Without an offset, the range.
    /// It may leave out events that have no stream with a <c>prefix</c>, or another <c>type</c> or <c>tenant</c>.</summary>
    public static Query<RecordPage> OfPartition { get; } =
        Query.OfRunningBook(
            "api/records/{partition:int}?[from]&[count]&[prefix]&[type]&[tenant]", RecordPageJson.Relaxed.RecordPage,
            ReadPartitionAsync);

    private static async Task<RecordPage> ReadStreamAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (stream, from) = (new StreamId(arguments.Required<string>("stream")), new StreamVersion(arguments.Optional<long>("from") ?? 1));
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (events, bytes) = (new List<EventJson>(), 0L);
        await foreach (var recorded in client.Partitions.ReadEventsAsync(stream, from, ReadDirection.Forwards, cancellationToken)
            .ConfigureAwait(false))
        {
            if (events.Count == MaxEvents || bytes >= EnoughBytes)
                return new RecordPage(events, recorded.Version.Value);
            events.Add(EventJson.Of(recorded));
            bytes += recorded.Data.Length;
        }
        return new RecordPage(events);
    }

    private static async Task<RecordPage> ReadPartitionAsync(
        RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (partitions, partition) = (client.Partitions, new PartitionId(arguments.Required<int>("partition")));
        RequestCheck.Partition(partition, partitions.Map.Count);
        if (arguments.Optional<long>("from") is not { } from)
        {
            var range = await client.Transactions.Barrier.RangeAsync(partition, cancellationToken).ConfigureAwait(false);
            return new RecordPage([], Start: range.Start.Value, End: range.End.Value);
        }
        var filter = RangeFilter.OfPrefix(arguments.Text("prefix"), arguments.Text("type"), arguments.Text("tenant"));
        using var timeout = new CancellationTokenSource(s_longestWait, book.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var request = new FeedRpc(partition, new JournalOffset(from), arguments.Optional<int>("count") ?? MaxEvents) { Filter = filter };
        var batch = await partitions.QueryAsync(request, linked.Token).ConfigureAwait(false);
        return new RecordPage([.. batch.Events.Select(EventJson.WithPlace)], batch.Next.Value);
    }
}

[JsonSerializable(typeof(RecordPage))]
[JsonSerializable(typeof(WaitingLine))]
internal sealed partial class RecordPageJson : JsonSerializerContext
{
    /// <summary>Leaves the characters of other languages unescaped. Bodies are nested, so the default depth is not enough.</summary>
    public static RecordPageJson Relaxed { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = 1000,
    });
}
