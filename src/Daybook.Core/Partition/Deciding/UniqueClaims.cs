using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Partition;

/// <summary>
/// Takes and frees unique values in the decision that changes them. A claim is an aggregate, locked like any other. It counts only while
/// its owner's state still has the value, which can end without an event: the person is forgotten, or a release computes the value
/// differently. So a decision that finds a claim taken locks the owner too, and reads its state.
/// </summary>
/// <param name="missing">Receives the aggregates that are needed and not locked.</param>
internal sealed class UniqueClaims(List<Target> missing)
{
    private readonly List<Change> _changes = [];

    /// <summary>The refusal of a value that another aggregate has and keeps; null for none.</summary>
    public Rejection? Refusal { get; private set; }

    /// <summary>How many aggregates are only read to check claims. They do not count against the limit of a transaction.</summary>
    public int Consulted { get; private set; }

    /// <summary>The claims that change.</summary>
    public IEnumerable<Target> Changed => _changes.Select(change => change.Claim).DistinctBy(claim => claim.Stream);

    /// <summary>Forgets the last decision.</summary>
    public void Clear()
    {
        (Refusal, Consulted) = (null, 0);
        _changes.Clear();
    }

    /// <summary>An event that was appended to a claim, in the form that hides it from readers of all events.</summary>
    public static object Appended(Target claim, object @event) =>
        @event is EventData raw && claim.Model.Codec.TypeOf(raw) == typeof(ValueTaken)
            ? Taken(claim, ((ValueTaken)claim.Model.Codec.Open(raw)).Owner)
            : @event;

    /// <summary>Notes what a write does to the unique values of its aggregate. An invalid value that is stored already has no claim, and
    /// may stay or be replaced.</summary>
    /// <exception cref="DaybookException">A new value is invalid (<see cref="ErrorCode.InvalidArgument"/>), or its property throws
    /// (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public void Add(in StreamWrite write, object? kept)
    {
        if (write.Model is not { Unique: { } unique } model)
            return;
        var (before, after) = (model.Form.Open(kept), model.Form.Open(write.State));
        foreach (var rule in unique.Rules)
        {
            var (old, value) = (rule.ValueOf(before, out var failedBefore), rule.ValueOf(after, out var failure));
            if (failure is not null && failedBefore is null)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"The [Unique] property '{rule.Property}' of '{model.StateType}' failed: {ExceptionText.Of(failure)}", failure);
            if (value == old)
                continue;
            if (value is not null && rule.FlawOf(value) is { } flaw)
                throw new DaybookException(ErrorCode.InvalidArgument, flaw);
            if (old is not null && rule.FlawOf(old) is null)
                _changes.Add(new Change(rule, model, write.Stream.Value, old, rule.ClaimOf(model, old), IsTaken: false));
            if (value is not null)
                _changes.Add(new Change(rule, model, write.Stream.Value, value, rule.ClaimOf(model, value), IsTaken: true));
        }
    }

    /// <summary>The events of a claim that changes. They are meaningless if aggregates are missing or there is a refusal.</summary>
    public List<object> EventsOf(Target claim, LockedStates locked)
    {
        var (owner, events) = (((UniqueValue?)StateOf(claim, locked))?.Owner, new List<object>(2));
        if (_changes.Exists(change => !change.IsTaken && change.Claim.Stream == claim.Stream && change.By == owner))
        {
            events.Add(new TaggedEvent(new ValueFreed(), [owner!, claim.Stream.Value]));
            owner = null;
        }
        foreach (var change in _changes.Where(change => change.IsTaken && change.Claim.Stream == claim.Stream))
        {
            Check(change, owner, locked);
            // 0.1.0 named all claims by their value, and so does a release that does not mark the data as personal.
            if (change.Model.HoldsPersonalData)
                Check(change, ((UniqueValue?)Consult(change.Rule.ClearClaimOf(change.Value), locked))?.Owner, locked);
            events.Add(Taken(claim, change.By));
            owner = change.By;
        }
        return events;
    }

    private static TaggedEvent Taken(Target claim, string owner) => new(new ValueTaken(owner), [owner, claim.Stream.Value]);

    private void Check(Change change, string? owner, LockedStates locked)
    {
        if (owner is null || owner == change.By)
            return;
        if (change.Rule.ValueOf(Consult(new Target(new StreamId(owner), change.Model, Required: false), locked), out _) == change.Value)
            Refusal ??= change.Rule.Refuse(change.Model, change.Value);
    }

    private object? Consult(Target target, LockedStates locked)
    {
        Consulted++;
        return StateOf(target, locked);
    }

    private object? StateOf(Target target, LockedStates locked)
    {
        if (!locked.TryGet(target, out var state) && !missing.Exists(other => other.Stream == target.Stream))
            missing.Add(target);
        return state;
    }

    private sealed record Change(UniqueRule Rule, AggregateModel Model, string By, string Value, Target Claim, bool IsTaken);
}

/// <summary>The states of the locked aggregates as a decision leaves them.</summary>
internal readonly ref struct LockedStates(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, List<StreamWrite> writes)
{
    private readonly ReadOnlySpan<Target> _targets = targets;
    private readonly ReadOnlySpan<StreamState> _states = states;

    /// <returns>False if the aggregate is not locked.</returns>
    public bool TryGet(Target target, out object? state)
    {
        state = null;
        if (EventRouting.PlaceOf(target.Stream, _targets) is not (>= 0 and var place))
            return false;
        var written = writes.FindIndex(write => write.Stream == target.Stream);
        state = _targets[place].Model.Form.Open(written < 0 ? _states[place].State : writes[written].State);
        return true;
    }
}
