using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Turns an accepted decision into what it does to each stream, and validates it (invariant J7). Features attach in this order: an
/// <see cref="IEventRouter"/> routes the events, an <see cref="IValueTransform"/> seals them, and an <see cref="IStateConstraint"/> checks
/// the new states.
/// </summary>
internal sealed class DecisionPlan
{
    private readonly List<Emission> _emissions = [];
    private readonly List<StreamWrite> _writes = [];
    private readonly object[] _fewEvents = new object[4];
    private readonly EventRouting _routing;
    private readonly EventFolder _folder;
    private bool _isConstrained;

    public DecisionPlan(bool checksFolds, BookNaming naming) =>
        (_routing, _folder) = (new EventRouting(naming, Missing), new EventFolder(checksFolds));

    /// <summary>The aggregates that the last decision needs and that were not locked.</summary>
    public List<Target> Missing { get; } = [];

    /// <inheritdoc cref="DecisionDraft.Consulted"/>
    public int Consulted { get; private set; }

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        _emissions.Clear();
        _writes.Clear();
        Array.Clear(_fewEvents);
        _routing.Clear();
        Missing.Clear();
        (Consulted, _isConstrained) = (0, false);
    }

    /// <param name="decision">An accepted decision.</param>
    /// <param name="result">Its result in stored form.</param>
    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="named">How many of them the command names; they come first.</param>
    /// <param name="states">Their states.</param>
    /// <exception cref="DaybookException">An event is of an unknown type, needs a state that does not exist, or creates one that does; its
    /// key names none of the aggregates; it cannot be stored; or the fold fails.</exception>
    public Verdict Make(Decision decision, object? result, ReadOnlySpan<Target> targets, int named, ReadOnlySpan<StreamState> states)
    {
        Clear();
        decision.CopyTo(_emissions);
        if (targets.Length == 1 && targets[0].Model.Router?.Concerns(_emissions) != true)
            MakeOne(targets[0], states[0]);
        else if (_routing.Route(_emissions, targets, targets[..named]) is var routed && Missing.Count == 0)
            MakeAll(routed, targets, states);
        if (_isConstrained && ApplyConstraints(targets, states) is { } rejection)
            return Verdict.Rejected(rejection);
        return Missing.Count == 0 ? Verdict.Accepted(_writes, result) : Verdict.NeedsStreams;
    }

    private void MakeOne(Target target, StreamState state)
    {
        var events = _emissions.Count <= _fewEvents.Length ? _fewEvents : new object[_emissions.Count];
        for (var i = 0; i < _emissions.Count; i++)
        {
            if (_emissions[i].Key is { } key && !target.IsNamedBy(key))
                throw EventRouting.Unnamed(key);
            events[i] = _emissions[i].Event;
        }
        if (_emissions.Count > 0)
            Write(target, state, new(events, 0, _emissions.Count));
    }

    private void MakeAll(List<RoutedEvent> routed, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var events = new object[routed.Count];
        for (int start = 0, end = 0; start < events.Length; start = end)
        {
            var index = routed[start].Target;
            for (; end < events.Length && routed[end].Target == index; end++)
                events[end] = routed[end].Event;
            Write(targets[index], states[index], new(events, start, end - start));
        }
    }

    private Rejection? ApplyConstraints(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var draft = new DecisionDraft(targets, states);
        foreach (var write in _writes)
            draft.Change(write.Stream, write.State);
        foreach (var constraint in _writes.Select(write => write.Model!.Constraint).Distinct())
            constraint?.Apply(draft);
        Missing.AddRange(draft.Missing);
        Consulted = draft.Consulted;
        if (draft is { Rejection: null, Missing: [], Added: not [] })
            Merge(draft.Added.ToDictionary(), targets, states);
        return draft.Rejection;
    }

    /// <summary>Adds the events of constraints, and keeps the writes in the order of the targets.</summary>
    private void Merge(Dictionary<StreamId, object[]> added, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var writes = _writes.ToDictionary(write => write.Stream);
        _writes.Clear();
        for (var i = 0; i < targets.Length; i++)
        {
            if (writes.TryGetValue(targets[i].Stream, out var write))
                _writes.Add(write);
            else if (added.TryGetValue(targets[i].Stream, out var events))
                Write(targets[i], states[i], events);
        }
    }

    private void Write(Target target, StreamState before, ArraySegment<object> events)
    {
        _writes.Add(_folder.Write(target, before, events));
        _isConstrained |= target.Model.Constraint is not null;
    }
}
