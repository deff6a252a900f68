using System.Text.Json;
using Daybook.Core.Serialization;

namespace Daybook.Core.Operations;

/// <summary>The events of a stream and the past states of an aggregate, as text for people.</summary>
internal static class StreamQueries
{
    private const int PageSize = 50;

    /// <summary>The categories of the registered aggregates.</summary>
    public static Query<string[]> Categories { get; } =
        Query.OfRunningBook("api/categories", StreamJson.Default.StringArray, CategoriesAsync);

    /// <summary>The newest events of a <c>stream</c>, optionally those <c>before</c> a version.</summary>
    public static Query<EventPage> Events { get; } =
        Query.OfRunningBook("api/events?stream&[before]", StreamJson.Default.EventPage, EventsAsync);

    /// <summary>The state of a <c>stream</c> at a <c>version</c>, and at one <c>before</c> it: by default the previous one.</summary>
    public static Query<StateAt> State { get; } =
        Query.OfRunningBook("api/state?stream&version&[before]", StreamJson.Default.StateAt, StateAsync);

    private static async Task<string[]> CategoriesAsync(RunningBook book, QueryArguments _, CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return [.. client.Models.Now.Aggregates.Select(aggregate => aggregate.Category).Order(StringComparer.Ordinal)];
    }

    private static async Task<EventPage> EventsAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (stream, before) = (new StreamId(arguments.Required<string>("stream")), arguments.Optional<long>("before"));
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var (events, isTruncated) = (new List<EventRow>(), false);
        try
        {
            var from = before is { } version ? new StreamVersion(Math.Max(0, version - 1)) : default(StreamVersion?);
            var page = client.Partitions.ReadEventsAsync(stream, from, ReadDirection.Backwards, cancellationToken).Take(PageSize);
            await foreach (var recorded in page.ConfigureAwait(false))
                events.Add(EventRow.Of(recorded));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            isTruncated = true;
        }
        var last = before - 1 ?? events.FirstOrDefault()?.Version ?? 0;
        return new EventPage(stream.Value, last, client.Models.Now.AggregateOf(stream) is not null, events, isTruncated);
    }

    private static async Task<StateAt> StateAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (stream, version) = (new StreamId(arguments.Required<string>("stream")), arguments.Required<long>("version"));
        var before = Math.Clamp(arguments.Optional<long>("before") ?? version - 1, 0, Math.Max(0, version));
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var model = client.Models.Now;
        var aggregate = model.AggregateOf(stream)
            ?? throw arguments.NotFound($"'{stream}' does not belong to an aggregate, so it has no state.");
        return new StateAt(version, await ReadAsync(version).ConfigureAwait(false), before, await ReadAsync(before).ConfigureAwait(false));

        async Task<string?> ReadAsync(long at)
        {
            var (_, state) = await client.Partitions.ReadStateAsync(stream, aggregate, new StreamVersion(at), cancellationToken)
                .ConfigureAwait(false);
            var json = model.Codec.Serializer as JsonEventSerializer ?? new JsonEventSerializer();
            return state is null
                ? null
                : StoredText.Of(JsonSerializer.SerializeToElement(state, json.Options.GetTypeInfo(aggregate.StateType)));
        }
    }
}
