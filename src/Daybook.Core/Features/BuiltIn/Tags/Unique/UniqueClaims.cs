using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>
/// Takes and frees unique values in the decision that changes them. A claim is an aggregate, locked like any other. It counts only while
/// its owner's state still has the value, which can end without an event: the person is forgotten, or a release computes the value
/// differently. So a decision that finds a claim taken locks the owner too, and reads its state.
/// </summary>
internal sealed class UniqueClaims(DecisionDraft draft)
{
    private readonly List<Change> _changes = [];

    /// <summary>The event that takes a claim, tagged so that readers of all events skip it.</summary>
    public static TaggedEvent Taken(Target claim, string owner) => new(new ValueTaken(owner), [owner, claim.Stream.Value]);

    /// <summary>Adds the events of the claims that change, or rejects the decision.</summary>
    /// <exception cref="DaybookException">A new value is invalid (<see cref="ErrorCode.InvalidArgument"/>), its property throws
    /// (<see cref="ErrorCode.HandlerFailed"/>), or it cannot be checked yet (<see cref="ErrorCode.Unavailable"/>).</exception>
    public void Apply(UniqueProperties unique)
    {
        foreach (var (stream, model, before, after) in draft.Changes.Where(change => change.Model.Constraint == unique))
            AddChanges(unique, model, stream.Value, model.Form.Open(before), model.Form.Open(after));
        foreach (var changes in _changes.GroupBy(change => change.Claim.Stream))
        {
            if (EventsOf([.. changes]) is { Count: > 0 } events)
                draft.Added.Add((changes.Key, [.. events]));
        }
        if (draft is { Rejection: null, Missing: [] } && _changes.Find(change => change.IsTaken && change.Rule.IsBackfilling) is { } early)
            throw new DaybookException(ErrorCode.Unavailable,
                $"The [Unique] property '{early.Rule.Property}' of '{early.Model.StateType}' is new or has changed, and its existing " +
                "values are still being reserved. Nothing was written. Try again when all nodes have the property, and the " +
                "backfill has ended.");
    }

    /// <summary>An invalid value that is stored already has no claim, and may stay or be replaced.</summary>
    private void AddChanges(UniqueProperties unique, AggregateModel model, string by, object? before, object? after)
    {
        var scope = model.Codec.Reserved.ScopeOf(new StreamId(by));
        foreach (var rule in unique.Rules)
        {
            var (old, value) = (rule.ValueOf(before, out var failedBefore), rule.ValueOf(after, out var failure));
            if (failure is not null && failedBefore is null)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"The [Unique] property '{rule.Property}' of '{model.StateType}' failed: {ExceptionText.Of(failure)}", failure);
            if (value == old)
                continue;
            if (value is not null && rule.FlawOf(value, scope) is { } flaw)
                throw new DaybookException(ErrorCode.InvalidArgument, flaw);
            if (old is not null && rule.FlawOf(old, scope) is null)
                _changes.Add(new Change(rule, model, by, old, rule.ClaimOf(model, old, scope, draft.ClaimStage), IsTaken: false));
            if (value is not null)
                _changes.Add(new Change(rule, model, by, value, rule.ClaimOf(model, value, scope, draft.ClaimStage), IsTaken: true));
        }
    }

    /// <summary>The events of one claim. They are meaningless if aggregates are missing or the decision is rejected.</summary>
    private List<object> EventsOf(List<Change> changes)
    {
        var (claim, events) = (changes[0].Claim, new List<object>(2));
        draft.TryRead(claim, out var read);
        var state = (UniqueValue?)read;
        if (changes.Exists(change => !change.IsTaken && change.By == state?.Owner))
        {
            events.Add(new TaggedEvent(new ValueFreed(), [state!.Owner!, claim.Stream.Value]));
            state = new UniqueValue(Owner: null);
        }
        foreach (var change in changes.Where(change => change.IsTaken))
        {
            Check(change, claim, state);
            foreach (var other in change.Rule.UnkeyedClaimsOf(change.Value, change.Rule.ScopeOf(claim.Stream), draft.ClaimStage))
            {
                if (other.Stream != claim.Stream)
                    Check(change, other, Consult(other));
            }
            events.Add(Taken(claim, change.By));
            state = new UniqueValue(change.By);
        }
        return events;
    }

    /// <summary>
    /// Rejects the decision if an aggregate in a claim or its chain still has the value. A claim that was never taken has no chain. Links
    /// are read in blocks that double, because each block that is not locked yet costs another attempt.
    /// </summary>
    private void Check(Change change, Target claim, UniqueValue? state)
    {
        if (!CheckOwner(change, state?.Owner))
            return;
        for (var block = 1; state is not null && draft.Rejection is null; block *= 2)
        {
            for (var i = 0; i < block; i++)
            {
                claim = change.Rule.NextLinkOf(claim.Stream);
                state = Consult(claim);
                CheckOwner(change, state?.Owner);
            }
        }
    }

    /// <summary>Rejects the decision if another owner still has the value.</summary>
    /// <returns>True if the owner is known not to be in the way.</returns>
    private bool CheckOwner(Change change, string? owner)
    {
        if (owner is null || owner == change.By)
            return true;
        var isLocked = draft.TryConsult(new Target(new StreamId(owner), change.Model, Required: false), out var state);
        if (change.Rule.ValueOf(state, out _) != change.Value)
            return isLocked;
        draft.Rejection ??= change.Rule.Refuse(change.Model);
        return false;
    }

    private UniqueValue? Consult(Target claim) => draft.TryConsult(claim, out var state) ? (UniqueValue?)state : null;

    private sealed record Change(UniqueRule Rule, AggregateModel Model, string By, string Value, Target Claim, bool IsTaken);
}
