using Daybook.Core.Model;

namespace Daybook.Testing.Scenarios;

/// <summary>Finds the streams that a scenario means by a key, and by the tags of events.</summary>
internal static class StreamFinder
{
    /// <exception cref="ScenarioException">The events do not determine which aggregate is meant.</exception>
    public static StreamId Find(BookModel model, KeyedEvents named)
    {
        if (named.Key is null)
            return TagsOf(model, named.Events[0]).FirstOrDefault() is { Value.Length: > 0 } own ? own : throw new ScenarioException(
                $"'{named.Events[0].GetType().Name}' has no [Tag] that names its aggregate. Name it by its key: Given(key, …), " +
                "Then(key, …).");
        if (named.Key is StreamId stream)
            return stream;
        var key = KeyText.Of(named.Key);
        if (named.State is not null)
            return model.Aggregate(named.State).StreamOf(key);
        var knowing = model.Aggregates.Where(aggregate =>
            named.Events.All(e => e is ScheduledCommand or CancelledCommand || aggregate.Knows(e.GetType()))).ToArray();
        if (knowing.Length > 1
            && knowing.Where(aggregate => named.Events.All(e => TagsOf(model, e).Contains(aggregate.StreamOf(key))))
                .ToArray() is [var tagged])
            return tagged.StreamOf(key);
        return knowing is [var only] ? only.StreamOf(key) : throw Unclear(named, knowing);
    }

    /// <summary>The events with each stream that they are in.</summary>
    public static IEnumerable<(StreamId Stream, object Event)> Place(BookModel model, KeyedEvents named)
    {
        var stream = Find(model, named);
        return named.Events.SelectMany(@event => TagsOf(model, @event).Prepend(stream).Distinct().Select(one => (one, @event)));
    }

    private static IEnumerable<StreamId> TagsOf(BookModel model, object @event)
    {
        var tags = new List<Target>();
        model.Aggregates.FirstOrDefault()?.Tags?.Collect(@event, tags);
        return tags.Select(tag => tag.Stream);
    }

    private static ScenarioException Unclear(KeyedEvents named, AggregateModel[] knowing)
    {
        var events = string.Join(", ", named.Events.Select(e => e.GetType().Name).Distinct());
        var found = knowing.Length == 0
            ? "no registered aggregate has a method for each of them"
            : $"the aggregates {string.Join(", ", knowing.Select(x => x.StateType.Name))} have";
        return new ScenarioException($"The events of '{named.Key}' ({events}) do not determine its aggregate: {found}. "
            + "Name it: Given<TState>(key, …), Then<TState>(key, …).");
    }
}
