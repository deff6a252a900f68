using System.Text.Json;
using Daybook.AspNetCore;
using Daybook.Dashboard.Books;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Streams;

/// <summary>Streams with their events, states of the past, and commands with what followed from them.</summary>
internal sealed class StreamEndpoints(ShownBook book)
{
    private const int PageOfEvents = 50;

    public static void Map(RouteGroupBuilder group, ShownBook book)
    {
        var endpoints = new StreamEndpoints(book);
        group.MapGet("api/categories", endpoints.CategoriesAsync);
        group.MapGet("api/streams", endpoints.FindAsync);
        group.MapGet("api/events", endpoints.EventsAsync);
        group.MapGet("api/state", endpoints.StateAsync);
        group.MapGet("api/commands/{id:guid}", endpoints.CommandAsync);
    }

    private async Task<IResult> CategoriesAsync(CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Json([.. client.Models.Now.Aggregates.Select(aggregate => aggregate.Category).Order(StringComparer.Ordinal)],
            StreamJson.Default.StringArray);
    }

    private async Task<IResult> FindAsync(string search = "", string? from = null, CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var found = await new StreamSearch(client, book.Time).FindAsync(search.Trim(), from, cancellationToken).ConfigureAwait(false);
        return TypedResults.Json(found, StreamJson.Default.FoundStreams);
    }

    /// <param name="stream">The stream.</param>
    /// <param name="before">The version after the newest event wanted; null for the newest of all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    private async Task<IResult> EventsAsync(string stream, long? before = null, CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (events, isTruncated) = (new List<EventRow>(), false);
        try
        {
            var from = before is { } version ? new StreamVersion(Math.Max(0, version - 1)) : default(StreamVersion?);
            await foreach (var recorded in client.Partitions.ReadEventsAsync(new StreamId(stream), from, ReadDirection.Backwards,
                cancellationToken).ConfigureAwait(false))
            {
                events.Add(EventRow.Of(recorded));
                if (events.Count == PageOfEvents)
                    break;
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            isTruncated = true;
        }
        var last = before is null ? events.FirstOrDefault()?.Version ?? 0 : before.Value - 1;
        var isAggregate = client.Models.Now.AggregateOf(new StreamId(stream)) is not null;
        return TypedResults.Json(new StreamPage(stream, last, isAggregate, events, isTruncated), StreamJson.Default.StreamPage);
    }

    /// <param name="stream">The stream of an aggregate.</param>
    /// <param name="version">The version wanted.</param>
    /// <param name="before">The version to compare it with; null for the one before.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    private async Task<IResult> StateAsync(string stream, long version, long? before = null, CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var model = client.Models.Now;
        var aggregate = model.AggregateOf(new StreamId(stream))
            ?? throw HttpProblemException.NotFound($"'{stream}' is the stream of no aggregate, so it has no state.");
        var earlier = Math.Clamp(before ?? version - 1, 0, Math.Max(0, version));
        var states = new StateAt(version, await ReadAsync(version).ConfigureAwait(false), earlier,
            await ReadAsync(earlier).ConfigureAwait(false));
        return TypedResults.Json(states, StreamJson.Default.StateAt);

        async Task<string?> ReadAsync(long at)
        {
            var (_, state) = await client.Partitions.ReadStateAsync(new StreamId(stream), aggregate, new StreamVersion(at),
                cancellationToken).ConfigureAwait(false);
            return state is null ? null
                : StoredText.Of(JsonSerializer.SerializeToElement(state, aggregate.StateType, DaybookEndpoints.JsonOf(model)));
        }
    }

    /// <param name="id">The command.</param>
    /// <param name="at">The position of one of its events, for a command that is no longer remembered.</param>
    /// <param name="cancellationToken">Stops searching.</param>
    private async Task<IResult> CommandAsync(Guid id, string? at = null, CancellationToken cancellationToken = default)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var trail = await new TrailSearch(client, book.Time).FindAsync(new CommandId(id), at, cancellationToken).ConfigureAwait(false);
        return TypedResults.Json(trail, StreamJson.Default.CommandTrail);
    }
}
