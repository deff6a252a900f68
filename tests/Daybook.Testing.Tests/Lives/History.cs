using System.Collections.Immutable;
using System.Text.Json;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Every event that an inspection has seen in the journals, including those that were deleted since.</summary>
/// <param name="Streams">The events of each stream, by version.</param>
internal sealed record History(ImmutableSortedDictionary<string, ImmutableSortedDictionary<long, SeenEvent>> Streams)
{
    public static History Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, ImmutableSortedDictionary<long, SeenEvent>>(StringComparer.Ordinal));

    /// <summary>The events of a <see cref="Digest"/>, in the order of their commands.</summary>
    public ImmutableList<string> Sequence { get; init; } = [];

    /// <summary>The events in the journals, in each of their streams. Guests are left out, since they are deleted.</summary>
    public static IEnumerable<RecordedEvent> EventsIn(IEnumerable<FeedBatch> kept) =>
        kept.SelectMany(batch => batch.WithCopies ?? batch.Events).Where(each => IsFollowed(each.Stream));

    public static bool IsFollowed(StreamId stream) =>
        Scope.All.Contains(Scope.Of(stream)) && !stream.Value.StartsWith("daybook.", StringComparison.Ordinal);

    public History With(IEnumerable<FeedBatch> kept)
    {
        var streams = Streams.ToBuilder();
        foreach (var each in EventsIn(kept))
        {
            var seen = streams.GetValueOrDefault(each.Stream.Value) ?? ImmutableSortedDictionary<long, SeenEvent>.Empty;
            if (!seen.ContainsKey(each.Version.Value))
                streams[each.Stream.Value] = seen.Add(each.Version.Value, SeenEvent.Of(each));
        }
        return this with { Streams = streams.ToImmutable() };
    }
}

/// <param name="Time">Its time.</param>
/// <param name="Command">Its command.</param>
/// <param name="Amount">What it adds to the balance of an account, the sum of a sensor or the rings of an alarm.</param>
internal sealed record SeenEvent(DateTimeOffset Time, CommandId Command, int Amount)
{
    public static SeenEvent Of(RecordedEvent e) => new(e.Metadata.Time, e.Metadata.CommandId, e.Type switch
    {
        "life.moved" => JsonElement.Parse(e.Data.Span).GetProperty("amount").GetInt32(),
        "life.measured" => JsonElement.Parse(e.Data.Span).GetProperty("value").GetInt32(),
        "life.rang" => 1,
        _ => 0,
    });
}
