using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Partition;

/// <summary>Turns a decision into what it does to each stream, and checks that it makes sense (invariant J7).</summary>
internal sealed class DecisionPlan(bool checks, BookNaming naming)
{
    private readonly List<Emission> _emissions = [];
    private readonly List<StreamWrite> _writes = [];
    private readonly object[] _fewEvents = new object[4];
    private readonly EventRouting _routing = new(naming);
    private UniqueClaims? _claims;

    /// <summary>Aggregates that the events of the last decision belong to and that were not locked; none when it was carried out.</summary>
    public IReadOnlyCollection<Target> Missing => _routing.Missing;

    /// <inheritdoc cref="UniqueClaims.Consulted"/>
    public int Consulted => _claims?.Consulted ?? 0;

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        _emissions.Clear();
        _writes.Clear();
        Array.Clear(_fewEvents);
        _routing.Clear();
        _claims?.Clear();
    }

    /// <param name="decision">An accepted decision.</param>
    /// <param name="result">Its result in stored form.</param>
    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="named">How many of them the command names; they come first.</param>
    /// <param name="states">Their states.</param>
    /// <exception cref="DaybookException">An event is of an unknown type or needs a state that does not exist; its key names none of the
    /// aggregates; it cannot be stored; or the fold fails.</exception>
    public Verdict Make(Decision decision, object? result, ReadOnlySpan<Target> targets, int named, ReadOnlySpan<StreamState> states)
    {
        Clear();
        try
        {
            return MakeWrites(decision, targets, named, states) is { } writes ? Verdict.Accepted(writes, result)
                : _claims?.Refusal is { } refusal ? Verdict.Rejected(refusal)
                : Verdict.NeedsStreams;
        }
        catch (ValueRejectedException e)
        {
            return Verdict.Rejected(e.Rejection);
        }
    }

    private List<StreamWrite>? MakeWrites(Decision decision, ReadOnlySpan<Target> targets, int named, ReadOnlySpan<StreamState> states)
    {
        decision.CopyTo(_emissions);
        if (targets.Length == 1 && targets[0].Model.Tags?.Concern(_emissions) != true)
            MakeOne(targets[0], states[0]);
        else if (_routing.Route(_emissions, targets, named) is { } routed)
            MakeAll(routed, targets, states);
        else
            return null;
        return _writes.Exists(static write => write.Model!.Unique is not null) ? Claim(targets, states) : _writes;
    }

    private void MakeAll(List<RoutedEvent> routed, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var events = new object[routed.Count];
        for (int start = 0, end = 0; start < events.Length; start = end)
        {
            var place = routed[start].Target;
            for (; end < events.Length && routed[end].Target == place; end++)
                events[end] = routed[end].Event;
            _writes.Add(Write(targets[place], states[place], new(events, start, end - start)));
        }
    }

    /// <summary>Adds what the writes do to unique values.</summary>
    private List<StreamWrite>? Claim(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        _claims ??= new(_routing.Missing);
        foreach (var write in _writes)
            _claims.Add(write, states[EventRouting.PlaceOf(write.Stream, targets)].State);
        Target[] changed = [.. _claims.Changed];
        foreach (var claim in changed)
        {
            var events = _claims.EventsOf(claim, new LockedStates(targets, states, _writes));
            if (events.Count > 0 && EventRouting.PlaceOf(claim.Stream, targets) is >= 0 and var place)
                _writes.Add(Write(targets[place], states[place], events.ToArray()));
        }
        if (Missing.Count > 0 || _claims.Refusal is not null)
            return null;
        if (changed.Length > 0)
            Order(targets);
        return _writes;
    }

    private void Order(ReadOnlySpan<Target> targets)
    {
        var writes = _writes.ToDictionary(write => write.Stream);
        _writes.Clear();
        foreach (var target in targets)
        {
            if (writes.TryGetValue(target.Stream, out var write))
                _writes.Add(write);
        }
    }

    private void MakeOne(Target target, StreamState state)
    {
        var events = _emissions.Count <= _fewEvents.Length ? _fewEvents : new object[_emissions.Count];
        for (var i = 0; i < _emissions.Count; i++)
        {
            if (_emissions[i].Key is { } key && !target.IsNamedBy(key))
                throw EventRouting.Unnamed(key);
            events[i] = _emissions[i].Event is EventData && target.Model.StateType == typeof(UniqueValue)
                ? UniqueClaims.Appended(target, _emissions[i].Event)
                : _emissions[i].Event;
        }
        if (_emissions.Count > 0)
            _writes.Add(Write(target, state, new(events, 0, _emissions.Count)));
    }

    private StreamWrite Write(Target target, StreamState before, ArraySegment<object> events)
    {
        var (state, version) = before;
        var isKnown = version == 0 || state is not null;
        List<(int Index, object Command)>? timers = null;
        for (var i = 0; i < events.Count; i++)
        {
            var emitted = Taken(target.Model.Codec, events[i]);
            Fold(target, ref state, isKnown, (events[i] as TaggedEvent)?.Event ?? events[i], emitted.Read, emitted.ChangesState);
            if (events[i] is ScheduledCommand timer && target.Model.Codec.Transforms)
                (timers ??= []).Add((i, timer.Command));
            events[i] = target.Model.Codec.Seal(emitted.Written, target.Stream);
        }
        if (timers is not null)
            target.Model.Codec.Transform.SealCommands(events, timers, target.Stream);
        return new StreamWrite(target.Stream, target.Model, version + events.Count, events, state, isKnown);
    }

    /// <summary>Folds an event into a state if that is known.</summary>
    private void Fold(Target target, ref object? state, bool isKnown, object emitted, object read, bool changesState)
    {
        try
        {
            if (checks && isKnown && emitted is not EventData)
                FoldCheck.Run(target.Model, state, emitted);
            var isFirst = state is null;
            if (isKnown ? target.Model.TryFold(ref state, read) : target.Model.Knows(read.GetType()))
                return;
            if (changesState && isFirst && isKnown && target.Model.Knows(read.GetType()))
                throw Untaken(target, read.GetType());
            if (isFirst && emitted is ScheduledCommand or CancelledCommand)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"A timer belongs to an aggregate, and '{target.Stream}' does not exist yet. Emit the event that creates it first.");
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{target.Model.StateType}' failed to fold '{read.GetType()}' into stream '{target.Stream}': {ExceptionText.Of(e)}", e);
        }
    }

    /// <summary>The state has an Apply method for the event, so recording it before the state exists would lose its effect.</summary>
    private static DaybookException Untaken(Target target, Type type) => new(ErrorCode.HandlerFailed,
        $"'{target.Model.StateType}' has no Create method for '{type}', which would be the first event of " +
        $"stream '{target.Stream}'. Add the method, or mark the event type with [EventType(\"…\", ChangesState = false)].");

    private static EmittedEvent Taken(EventCodec codec, object @event)
    {
        try
        {
            return codec.Take(@event);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{@event.GetType()}' cannot be read as the type that it is upcast to: {ExceptionText.Of(e)}", e);
        }
    }
}
