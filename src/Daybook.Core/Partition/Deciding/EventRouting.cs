using System.Runtime.InteropServices;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Finds the aggregates that each event of a decision belongs to: the one that it is emitted for, or those that the model's
/// <see cref="IEventRouter"/> names.</summary>
/// <param name="naming">How the book spells keys.</param>
/// <param name="missing">Receives the aggregates that get events and are not locked.</param>
internal sealed class EventRouting(BookNaming naming, List<Target> missing)
{
    private readonly List<Target> _owners = [];
    private readonly List<RoutedEvent> _routed = [];
    private readonly KeySelection _keys = new();
    private int _emitted;
    private readonly TargetIndex _index = new();

    /// <summary>The events of the last decision.</summary>
    public IReadOnlyList<RoutedEvent> Routed => _routed;

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        _owners.Clear();
        _routed.Clear();
        _emitted = 0;
    }

    /// <summary>Hands each event to its aggregates.</summary>
    /// <param name="emissions">The events.</param>
    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="named">Those that the command names; they come first.</param>
    /// <param name="binding">The handler; null for an append, whose events have no keys.</param>
    /// <param name="lookup">Names the aggregates that the handler can look up; null if it has no lookups.</param>
    /// <returns>The events by aggregate, valid until the next call.</returns>
    /// <exception cref="DaybookException">An event belongs to no aggregate, its key or a tag names none, or its key is
    /// ambiguous.</exception>
    public List<RoutedEvent> Route(
        List<Emission> emissions, ReadOnlySpan<Target> targets, ReadOnlySpan<Target> named, CommandBinding? binding,
        AggregateLookup? lookup)
    {
        var (index, router) = (named.Length > TargetIndex.Few ? _index.Of(named) : null, targets[0].Model.Router);
        foreach (var emission in emissions)
        {
            var computed = lookup is null ? null : KeySelection.Computed(emission, binding!, lookup);
            var selected = emission.Key is null || computed is not null ? null : _keys.Select(emission, named, index, binding!);
            if (selected is not null && _keys.TimerCandidates is { } candidates)
                RequireOneHolder(emission, candidates, selected, named, binding!);
            var emittedFor = selected is [var only] ? only : named.Length == 1 ? 0 : -1;
            var own = computed ?? (emittedFor < 0 ? null : named[emittedFor]);
            _owners.Clear();
            var @event = router?.Route(emission.Event, own, named, naming, _owners) ?? emission.Event;
            if (_owners.Count == 0 && computed is not null)
                _owners.Add(computed.Value);
            if (_owners.Count == 0 && lookup is not null && own is not null)
                KeySelection.RuleOutLookups(emission, own.Value, binding!);
            if (selected is { Count: > 1 })
                RequireOwners(emission, selected, named);
            if (_owners.Count > 0)
                AddToOwners(@event, targets);
            else
                Add(emittedFor >= 0 ? emittedFor : throw Unaddressed(emission.Event, named.Length), @event);
            _emitted++;
        }
        _routed.Sort();
        return _routed;
    }

    /// <summary>A timer that follows an event must not begin to fail on the day when two unrelated keys happen to be equal. So it is
    /// ambiguous only if the handler always names both aggregates by one key.</summary>
    private static void RequireOneHolder(
        in Emission emission, int[] candidates, List<int> selected, ReadOnlySpan<Target> named, CommandBinding binding)
    {
        foreach (var other in candidates)
        {
            if (selected.Count > 1 || binding.AreTwins(named[selected[0]].Model, named[other].Model))
                throw KeySelection.Ambiguous(emission, [.. candidates], named.ToArray());
        }
    }

    private void AddToOwners(object @event, ReadOnlySpan<Target> targets)
    {
        foreach (var owner in _owners)
        {
            var index = Target.IndexOf(owner.Stream, targets);
            if (index < 0 && Target.IndexOf(owner.Stream, CollectionsMarshal.AsSpan(missing)) < 0)
                missing.Add(owner);
            Add(index >= 0 ? index : targets.Length + Target.IndexOf(owner.Stream, CollectionsMarshal.AsSpan(missing)), @event);
        }
    }

    private void Add(int target, object @event) => _routed.Add(new RoutedEvent(target, _emitted, @event));

    /// <summary>An ambiguous key does no harm if the event's tags name every aggregate that it can mean.</summary>
    private void RequireOwners(in Emission emission, List<int> selected, ReadOnlySpan<Target> named)
    {
        foreach (var i in selected)
        {
            if (Target.IndexOf(named[i].Stream, CollectionsMarshal.AsSpan(_owners)) < 0)
                throw KeySelection.Ambiguous(emission, selected, named.ToArray());
        }
    }

    private static DaybookException Unaddressed(object @event, int named) => new(ErrorCode.HandlerFailed,
        @event is ScheduledCommand or CancelledCommand
            ? $"A decision over {named} aggregates must name the one that a timer belongs to: Decision.On(key).Schedule(…), or .Cancel(…)."
            : $"A decision over {named} aggregates must name the one that '{@event.GetType()}' belongs to: " +
                "Decision.On(key).Emit(event). Or mark the properties of the event that name them with [Tag].");
}

/// <summary>An event of a decision and the aggregate that it belongs to.</summary>
/// <param name="Target">The index of the aggregate among the locked ones, which the missing ones follow.</param>
/// <param name="Order">The index of the event among all.</param>
/// <param name="Event">The event.</param>
internal readonly record struct RoutedEvent(int Target, int Order, object Event) : IComparable<RoutedEvent>
{
    public int CompareTo(RoutedEvent other) => (Target, Order).CompareTo((other.Target, other.Order));
}
