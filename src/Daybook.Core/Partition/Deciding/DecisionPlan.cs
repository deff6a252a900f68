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
    private readonly HashSet<StreamId> _needed = [];
    private readonly EventRouting _routing;
    private readonly EventFolder _folder;
    private readonly IPendingTimers? _pending;
    private readonly Tombstones _tombstones;
    private readonly ClaimNaming _claims;
    private AmbiguousTimers? _timers;
    private DecisionDraft? _draft;
    private WriteRequest? _request;
    private bool _isConstrained;
    private bool _isWholeGuess;

    public DecisionPlan(bool checksFolds, BookNaming naming, IPendingTimers? pending, Tombstones tombstones, ClaimNaming claims)
    {
        _routing = new EventRouting(naming, Missing);
        _folder = new EventFolder(checksFolds);
        _pending = pending;
        _tombstones = tombstones;
        _claims = claims;
    }

    /// <summary>The aggregates that the last decision needs and that were not locked.</summary>
    public List<Target> Missing { get; } = [];

    /// <inheritdoc cref="DecisionDraft.Consulted"/>
    public int Consulted => (_draft?.Consulted ?? 0) + (_timers?.Twins.Count ?? 0);

    /// <summary>Whether the last decision may have changed one of the states that it was given; see <see cref="SpentStates"/>.</summary>
    public bool HasFoldedInPlace { get; private set; }

    /// <inheritdoc cref="EventRouting.Routed"/>
    public IReadOnlyList<RoutedEvent> Routed => _routing.Routed;

    /// <inheritdoc cref="EventFolder.Unchanged"/>
    public List<StreamId> Unchanged => _folder.Unchanged;

    /// <inheritdoc cref="EventFolder.Timers"/>
    public List<NewTimer> Timers => _folder.Timers;

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        _emissions.Clear();
        _writes.Clear();
        Array.Clear(_fewEvents);
        _routing.Clear();
        _folder.Begin(null, 0);
        Missing.Clear();
        _request = null;
        _timers = null;
        (_draft, _isConstrained, _isWholeGuess, HasFoldedInPlace) = (null, false, false, false);
    }

    /// <param name="decision">An accepted decision; null if a lookup has ended the call.</param>
    /// <param name="request">Its command.</param>
    /// <param name="targets">The aggregates that are locked; those that the command names come first.</param>
    /// <param name="states">Their states.</param>
    /// <param name="lookup">What the handler has looked up; null if it has no lookups.</param>
    /// <param name="time">When it is decided, in UTC ticks.</param>
    /// <param name="guesses">Whether a decision that needs more streams is folded all the same.</param>
    /// <exception cref="DaybookException">An event is of an unknown type, needs a state that does not exist, or creates one that does; its
    /// key names none of the aggregates; it cannot be stored; or the fold fails.</exception>
    public Verdict Make(Decision? decision, WriteRequest request, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states,
        AggregateLookup? lookup, long time, bool guesses)
    {
        Clear();
        _request = request;
        _folder.Begin(request, time);
        decision?.CopyTo(_emissions);
        if (decision is not null && _pending is not null && request.Binding is { LostTimers: [_, ..] })
            LostTimerCheck.Run(_pending, request, targets[..request.Named], states);
        var mayShareTimers = MayShareTimers(request);
        if (lookup is null && targets.Length == 1 && !mayShareTimers && targets[0].Model.Router?.Concerns(_emissions) != true)
            MakeOne(targets[0], states[0], request.Binding);
        else if (Route(request, targets, lookup) is var routed && Missing.Count == 0
            && TryResolveTimers(request, routed!, targets, states, mayShareTimers))
            MakeAll(routed!, targets, states);
        else if (guesses && decision is not null && routed is not null && !mayShareTimers)
            Guess(routed, targets, states);
        if (_isConstrained && Missing.Count == 0 && ApplyConstraints(targets, states) is { } rejection)
            return Verdict.Rejected(rejection);
        return Missing.Count == 0 ? Verdict.Accepted(_writes, request.Result) : Verdict.NeedsStreams(_writes, _isWholeGuess);
    }

    /// <summary>All aggregates that the last decision needs: those that are named, get its events, or were read by a constraint.</summary>
    /// <param name="targets">The aggregates that were locked for it. Some may be left from an earlier decision.</param>
    /// <param name="lookup">What its handler has looked up.</param>
    /// <returns>A set that is valid until the next call.</returns>
    public HashSet<StreamId> Needed(ReadOnlySpan<Target> targets, AggregateLookup? lookup)
    {
        _needed.Clear();
        _needed.UnionWith(_draft?.Read ?? Enumerable.Empty<StreamId>());
        _needed.UnionWith(lookup?.Used ?? Enumerable.Empty<StreamId>());
        _needed.UnionWith(_timers?.Twins ?? Enumerable.Empty<StreamId>());
        foreach (var target in Missing)
            _needed.Add(target.Stream);
        for (var i = 0; i < targets.Length && !targets[i].IsTag; i++)
            _needed.Add(targets[i].Stream);
        foreach (var routed in _routing.Routed)
        {
            if (routed.Target < targets.Length)
                _needed.Add(targets[routed.Target].Stream);
        }
        return _needed;
    }

    private bool MayShareTimers(WriteRequest request) => _pending is not null && request.Binding is { TakesTwin: true }
        && _emissions.Exists(static each => AmbiguousTimers.NameOf(each.Event) is not null);

    /// <returns>False if more aggregates must be locked first.</returns>
    private bool TryResolveTimers(
        WriteRequest request, List<RoutedEvent> routed, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, bool mayShare)
    {
        if (!mayShare)
            return true;
        _timers = new(_pending!, request, targets.ToArray(), states.ToArray());
        _timers.Resolve(routed, Missing);
        return Missing.Count == 0;
    }

    /// <returns>Null if the decision rests on a guess, and cannot be carried out.</returns>
    private List<RoutedEvent>? Route(WriteRequest request, ReadOnlySpan<Target> targets, AggregateLookup? lookup)
    {
        if (lookup is not null)
            Missing.AddRange(lookup.Missing);
        try
        {
            var routed = _routing.Route(_emissions, targets, targets[..request.Named], request.Binding, lookup);
            if (lookup is not { IsVoid: true } || Missing.Count <= lookup.Limit)
                return routed;
        }
        catch (DaybookException) when (lookup is { IsVoid: true })
        {
            // If the error is real, the next call repeats it.
        }
        Missing.RemoveRange(lookup.Missing.Count, Missing.Count - lookup.Missing.Count);
        return null;
    }

    /// <summary>Folds the events as if the missing aggregates were absent. The next member of a batch then takes the next number.</summary>
    private void Guess(List<RoutedEvent> routed, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        try
        {
            _isWholeGuess = MakeAll(routed, targets, states) && !_isConstrained;
        }
        catch (Exception e) when (e is DaybookException or LoadNeededException or ValueRejectedException)
        {
            // If the error is real, the next call repeats it.
        }
    }

    private void MakeOne(Target target, StreamState state, CommandBinding? binding)
    {
        var events = _emissions.Count <= _fewEvents.Length ? _fewEvents : new object[_emissions.Count];
        for (var i = 0; i < _emissions.Count; i++)
        {
            KeySelection.Check(_emissions[i], target, binding);
            events[i] = _emissions[i].Event;
        }
        if (_emissions.Count > 0)
            Write(target, state, new(events, 0, _emissions.Count));
    }

    /// <returns>False if a guess has left out an aggregate that probably exists, or whose state could change in place.</returns>
    private bool MakeAll(List<RoutedEvent> routed, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var (events, isWhole) = (new object[routed.Count], true);
        for (int start = 0, end = 0; start < events.Length; start = end)
        {
            var index = routed[start].Target;
            for (; end < events.Length && routed[end].Target == index; end++)
                events[end] = routed[end].Event;
            var (target, state) = index < targets.Length ? (targets[index], states[index]) : (Missing[index - targets.Length], default);
            if (Missing.Count == 0 || (index < targets.Length
                ? target.Model.Form.IsCopiedToFold(state.State)
                : target.Model.Creates(((events[start] as TaggedEvent)?.Event ?? events[start]).GetType())))
                Write(target, state, new(events, start, end - start));
            else
                isWhole = false;
        }
        return isWhole;
    }

    private Rejection? ApplyConstraints(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var draft = _draft = new DecisionDraft(targets, states) { ClaimStage = _claims.Stage };
        foreach (var write in _writes)
            draft.Change(write.Stream, write.State);
        foreach (var constraint in _writes.Select(write => write.Model!.Constraint).Distinct())
            constraint?.Apply(draft);
        Missing.AddRange(draft.Missing);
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
        if (_tombstones.Has(target.Stream.Value))
            throw new TombstoneException(target.Stream);
        target.Model.Spent.Add(before.State);
        var write = _pending is null || target.Model.Conventions.Deletions is null
            ? _folder.Write(target, before, events)
            : WriteEndingTimers(target, before, events);
        _writes.Add(write);
        HasFoldedInPlace |= ReferenceEquals(write.State, before.State) && !target.Model.Form.IsCopiedToFold(before.State);
        _isConstrained |= target.Model.Constraint is not null;
    }

    /// <summary>The timers of a deleted state would fire for the next one with its key. Those that this decision sets stay.</summary>
    private StreamWrite WriteEndingTimers(Target target, StreamState before, ArraySegment<object> events)
    {
        string[] decided = [.. events.Select(AmbiguousTimers.NameOf).OfType<string>()];
        var write = _folder.Write(target, before, events);
        if (!_folder.HasDeleted)
            return write;
        var names = (_request!.LoadedTimers ??= new(_pending!)).NamesOf(target, before.Version);
        return _folder.WithCancellations(target, write, names.Except(decided));
    }
}
