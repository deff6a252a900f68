using System.Runtime.InteropServices;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Finds the aggregates that each event of a decision belongs to: the one that it is emitted for,
/// and those that its tags name.</summary>
internal sealed class EventRouting(BookNaming naming)
{
    private readonly List<Target> _tags = [];
    private readonly List<RoutedEvent> _routed = [];

    /// <summary>Aggregates that the events belong to and that are not locked.</summary>
    public List<Target> Missing { get; } = [];

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        _tags.Clear();
        _routed.Clear();
        Missing.Clear();
    }

    /// <summary>Hands each event to its aggregates.</summary>
    /// <param name="emissions">The events.</param>
    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="named">How many of them the command names; they come first.</param>
    /// <returns>The events by aggregate, valid until the next call; null when aggregates are <see cref="Missing"/>.</returns>
    /// <exception cref="DaybookException">An event belongs to no aggregate, or its key or a tag names none.</exception>
    public List<RoutedEvent>? Route(List<Emission> emissions, ReadOnlySpan<Target> targets, int named)
    {
        var index = named > TargetIndex.Few ? new TargetIndex(targets[..named]) : null;
        foreach (var emission in emissions)
        {
            _tags.Clear();
            targets[0].Model.Tags?.Collect(emission.Event, _tags, naming.Default);
            if (_tags.Count > 0 && naming.IsMixed)
                RespellTags(emission.Event, targets[..named]);
            if (_tags.Count > 0)
                RouteTagged(emission, targets, named, index);
            else
                Add(IndexOf(emission, targets[..named], index), emission.Event);
        }
        if (Missing.Count > 0)
            return null;
        _routed.Sort();
        return _routed;
    }

    /// <summary>In a mixed book, a tag with two spellings means the one that the command names, or else the chosen one.</summary>
    private void RespellTags(object @event, ReadOnlySpan<Target> named)
    {
        var others = new List<Target>();
        named[0].Model.Tags!.Collect(@event, others, naming.Default == KeyNaming.Exact ? KeyNaming.Preview : KeyNaming.Exact);
        for (var i = 0; i < others.Count; i++)
        {
            if (others[i].Stream == _tags[i].Stream || PlaceOf(_tags[i].Stream, named) >= 0)
                continue;
            if (PlaceOf(others[i].Stream, named) >= 0)
                _tags[i] = others[i];
            else if (naming.Chosen is null)
                throw BookNaming.Ambiguous(_tags[i].Stream, others[i].Stream);
        }
    }

    /// <summary>The first tag is the event's own stream, so that this does not depend on the handler; unless the event is emitted for an
    /// aggregate that it has no tag of.</summary>
    private void RouteTagged(Emission emission, ReadOnlySpan<Target> targets, int named, TargetIndex? index)
    {
        if (emission.Key is not null || named == 1)
        {
            var emittedFor = targets[IndexOf(emission, targets[..named], index)];
            if (PlaceOf(emittedFor.Stream, CollectionsMarshal.AsSpan(_tags)) < 0)
                _tags.Insert(0, emittedFor);
        }
        DropRepeated(_tags);
        var @event = _tags.Count == 1 ? emission.Event : new TaggedEvent(emission.Event, [.. _tags.Select(static tag => tag.Stream.Value)]);
        foreach (var tag in _tags)
        {
            if (PlaceOf(tag.Stream, targets) is var place and >= 0)
                Add(place, @event);
            else if (PlaceOf(tag.Stream, CollectionsMarshal.AsSpan(Missing)) < 0)
                Missing.Add(tag);
        }
    }

    private void Add(int target, object @event) => _routed.Add(new RoutedEvent(target, _routed.Count, @event));

    /// <summary>An event that names an aggregate twice belongs to it once.</summary>
    private static void DropRepeated(List<Target> tags)
    {
        for (var i = tags.Count - 1; i > 0; i--)
        {
            if (PlaceOf(tags[i].Stream, CollectionsMarshal.AsSpan(tags)[..i]) >= 0)
                tags.RemoveAt(i);
        }
    }

    /// <summary>Where a stream stands among targets; -1 for nowhere.</summary>
    public static int PlaceOf(StreamId stream, ReadOnlySpan<Target> targets)
    {
        var place = targets.Length - 1;
        while (place >= 0 && targets[place].Stream != stream)
            place--;
        return place;
    }

    private static int IndexOf(Emission emission, ReadOnlySpan<Target> named, TargetIndex? index)
    {
        if (emission.Key is null)
            return named.Length == 1 ? 0
                : throw new DaybookException(ErrorCode.HandlerFailed, emission.Event is ScheduledCommand or CancelledCommand
                ? $"A decision over {named.Length} aggregates must name the one that a timer belongs to: Decision.On(key).Schedule(…), " +
                    "or .Cancel(…)."
                : $"A decision over {named.Length} aggregates must name the one that '{emission.Event.GetType()}' belongs to: " +
                    "Decision.On(key).Emit(event). Or mark the properties of the event that name them with [Tag].");
        var found = -1;
        var candidates = index?.Candidates(emission.Key);
        for (var next = 0; next < (candidates?.Count ?? named.Length); next++)
        {
            var i = candidates?[next] ?? next;
            if (named[i].IsNamedBy(emission.Key) && (found < 0 || named[i].Model.Knows(emission.Event.GetType())))
                found = i;
        }
        return found >= 0 ? found : throw Unnamed(emission.Key);
    }

    /// <summary>The error for an event of an aggregate that the command does not name.</summary>
    public static DaybookException Unnamed(object key) =>
        new(ErrorCode.HandlerFailed, $"A decision emits an event for '{KeyText.Of(key)}', which the command does not name.");
}

/// <summary>An event of a decision and the aggregate that it belongs to.</summary>
/// <param name="Target">The place of the aggregate among all.</param>
/// <param name="Order">The place of the event among all.</param>
/// <param name="Event">The event.</param>
internal readonly record struct RoutedEvent(int Target, int Order, object Event) : IComparable<RoutedEvent>
{
    public int CompareTo(RoutedEvent other) => (Target, Order).CompareTo((other.Target, other.Order));
}
