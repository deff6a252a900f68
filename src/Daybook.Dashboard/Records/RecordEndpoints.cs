using System.Buffers;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Dashboard.Books;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Records;

/// <summary>Events as they are stored, for programs such as the <c>daybook</c> tool. The page gets them as text.</summary>
internal sealed class RecordEndpoints(ShownBook book)
{
    private const int MostEvents = 1000;
    private const int EnoughBytes = 1 << 20;

    /// <summary>Shorter than clients wait.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(10);

    public static void Map(RouteGroupBuilder group, ShownBook book)
    {
        var endpoints = new RecordEndpoints(book);
        group.MapGet("api/records", endpoints.StreamAsync);
        group.MapGet("api/records/{partition:int}", endpoints.PartitionAsync);
    }

    /// <summary>Events of a stream, oldest first. <c>next</c> is the version to go on with; it is missing after the last.</summary>
    private async Task<IResult> StreamAsync(string stream, long from = 1, CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (events, bytes) = (new List<RecordedEvent>(), 0L);
        await foreach (var recorded in client.Partitions.ReadEventsAsync(new StreamId(stream), new StreamVersion(from),
            ReadDirection.Forwards, cancellationToken).ConfigureAwait(false))
        {
            if (events.Count == MostEvents || bytes >= EnoughBytes)
                return Page(events, ("next", recorded.Version.Value));
            events.Add(recorded);
            bytes += recorded.Data.Length;
        }
        return Page(events);
    }

    /// <summary>Events of a partition, as soon as there are any; after a while also none.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="from">The offset of the first record wanted; null only to see which there are.</param>
    /// <param name="count">About how many records.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private async Task<IResult> PartitionAsync(int partition, long? from = null, int count = MostEvents,
        CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var id = new PartitionId(partition);
        RequestCheck.Partition(id, client.Partitions.Map.Count);
        if (from is not { } offset)
        {
            var range = await client.Partitions.RangeAsync(id, cancellationToken).ConfigureAwait(false);
            return Page([], ("start", range.Start.Value), ("end", range.End.Value));
        }
        using var late = new CancellationTokenSource(s_longestWait, book.Time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var batch = await new FeedRpc(id, new JournalOffset(offset), count).ReadAsync(client.Partitions, ending.Token)
            .ConfigureAwait(false);
        return Page(batch.Events, ("next", batch.Next.Value));
    }

    private static FileContentHttpResult Page(IReadOnlyList<RecordedEvent> events, params ReadOnlySpan<(string Name, long Value)> places)
    {
        var page = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(page, EventJson.Options))
        {
            json.WriteStartObject();
            foreach (var (name, value) in places)
                json.WriteNumber(name, value);
            json.WriteStartArray("events");
            foreach (var recorded in events)
                EventJson.Write(json, recorded);
            json.WriteEndArray();
            json.WriteEndObject();
        }
        return TypedResults.Bytes(page.WrittenMemory, "application/json");
    }
}
