using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Calls handlers and records what they decide. A command that fails in any way leaves no record and no changed state behind
/// (invariants J7, J10).
/// </summary>
internal sealed class Decider(PartitionContext context, Recorder recorder)
{
    private const int MaxRefolds = 100;

    /// <summary>Tags and unique values need a few rounds after the last lookup.</summary>
    private const int MaxRounds = AggregateLookup.MaxSteps + 8;

    private readonly DecisionPlan _plan =
        new(context.Model.ChecksFolds, context.Naming, context.Timers, context.Tombstones, context.Claims);
    private readonly AggregateLookup _lookup = new(context.Naming);
    private long _recorded;
    private long _crossing;

    public CommandCounts Counts => new(_recorded, _crossing);

    /// <inheritdoc cref="EventRouting.Routed"/>
    public IReadOnlyList<RoutedEvent> Routed => _plan.Routed;

    /// <summary>Notes that the command just recorded has crossed partitions.</summary>
    public void CountCrossing() => _crossing++;

    /// <summary>Forgets the last decision, which may be the last thing that keeps a plugin in memory.</summary>
    public void Forget() => _plan.Clear();

    /// <summary>Decides a command of one aggregate, and records the outcome.</summary>
    /// <returns>False when it needs more streams, which <see cref="WriteRequest.All"/> then has. It keeps its own meanwhile.</returns>
    public bool TryDecide(WriteRequest request, StreamHead head, object? state)
    {
        try
        {
            if (context.Tombstones.Has(head.Name))
                Reject(request, Deleted(request, request.First.Stream), context.Now);
            else if (!request.Allows(head.Version))
                Conflict(request, head);
            else if (request is RawAppend raw)
                Record(raw, head);
            else
                return TryDecide(request, head, request.First, new StreamState(state, head.Version));
        }
        catch (DaybookException e)
        {
            context.Outbox.Fail(request, e);
        }
        return true;
    }

    /// <summary>Calls the handler, unless an aggregate that must exist is absent, and folds what it decided into new states. If that needs
    /// more streams, they are added to <see cref="WriteRequest.All"/>.</summary>
    /// <exception cref="DaybookException">The handler failed, or its decision cannot be recorded.</exception>
    /// <remarks><c>isShared</c> says that other members of a batch may change the states between two calls.</remarks>
    public Verdict Decide(WriteRequest request, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, bool isShared = false)
    {
        request.TimerCandidates = null;
        if (context.Tombstones.HasAny && request.Binding is not { IsQuery: true } && NeededButDeleted(targets) is { } deleted)
            return Deleted(request, deleted);
        if (request.NeedsState && Absent(targets, states) is { } absent)
            return Verdict.Rejected(NotFound(absent));
        var lookup = request.HasLookups ? _lookup.Begin(targets, states, LimitOf(request)) : null;
        var getsCopies = request.Binding is { GetsCopies: true };
        if (getsCopies)
            HandlerCopies.Begin();
        context.Watch.Enter(request);
        try
        {
            var given = new CommandContext(request.Id, new DateTimeOffset(context.Now, TimeSpan.Zero), request.Options.Tenant);
            var decision = lookup is null ? request.Decide(states, given) : Judge(request, request.Decide(states, given, lookup));
            var verdict = decision is Rejection rejection
                ? Verdict.Rejected(rejection)
                : Plan(request, decision, targets, states, lookup, isShared);
            if (decision is null || (lookup is not null && request.Binding!.IsQuery))
                return verdict;
            return context.Model.Codec.Transforms && (decision.IsRejected || verdict.Kind == VerdictKind.Accepted)
                ? SealOutcome(verdict, request, decision, targets, states)
                : verdict;
        }
        catch (LoadNeededException missing)
        {
            request.Wait.IsDecided = false;
            return Verdict.NeedsLoad(missing);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.HandlerFailed && context.Model.Codec.Transforms)
        {
            // The error may go to another process, or into the application's own log.
            throw MaskedErrors.Of(e, context.Model.Codec.Transform.MaskOf(request.Command, request.Options, targets, states));
        }
        finally
        {
            if (getsCopies)
                HandlerCopies.End();
            context.Watch.Leave();
            lookup?.End();
        }
    }

    /// <summary>Records a rejection.</summary>
    public void Reject(WriteRequest request, in Verdict verdict, long time)
    {
        var at = recorder.Rejected(request, verdict.Rejection.Reason, verdict.RecordedDetail, time);
        Conclude(request, at, new Outcome.Rejected(request.Id, verdict.Rejection.Reason, verdict.Rejection.Detail));
    }

    /// <summary>Records a command whose events are all in this partition.</summary>
    public void Record(WriteRequest request, object? result, LockedWrites writes, long resultVersion, long time)
    {
        var at = recorder.Events(request, result, writes, resultVersion, time);
        Accept(request, at, resultVersion);
        Apply(writes, at, time);
    }

    /// <summary>Notes a command as accepted by the record just written.</summary>
    public void Accept(WriteRequest request, Location at, long resultVersion)
    {
        var position = new Position(context.Id, context.Batches.Open.Entry.Next.Plus(-1));
        Conclude(request, at, new Outcome.Accepted(request.Id, position, new StreamVersion(resultVersion)) { Result = request.Result });
    }

    /// <summary>Advances streams of this partition by a record just written.</summary>
    public void Apply(LockedWrites writes, Location at, long time)
    {
        while (writes.TryNext(out var head, out var write))
            Apply(head, write, at, time);
    }

    /// <summary>Advances streams by the prepared record that a record just written commits. It writes no snapshot.</summary>
    /// <param name="writes">The prepared writes.</param>
    /// <param name="at">The resolved record.</param>
    /// <param name="time">The time of the events, in UTC ticks.</param>
    /// <param name="isDurable">Whether the decision is known to be durable. A later owner would then learn of it, so the next transaction
    /// need not wait for the resolved record.</param>
    public void ApplyPrepared(LockedWrites writes, Location at, long time, bool isDurable)
    {
        while (writes.TryNext(out var head, out var write))
        {
            Advance(head, write.LastVersion, at, time, write.Model, write.State, write.StateIsKnown);
            if (isDurable)
                head.Hot!.SafeAfter = 0;
        }
    }

    private bool TryDecide(WriteRequest request, StreamHead head, in Target target, in StreamState state)
    {
        var verdict = Decide(request, new ReadOnlySpan<Target>(in target), new ReadOnlySpan<StreamState>(in state));
        switch (verdict.Kind)
        {
            case VerdictKind.Accepted when verdict.Writes is [var write]: Record(request, verdict.RecordedResult, head, write); break;
            case VerdictKind.Accepted: Record(request, verdict.RecordedResult, default, state.Version, context.Now); break;
            case VerdictKind.Rejected: Reject(request, verdict, context.Now); break;
            case VerdictKind.NeedsLoad: context.Load(request, verdict.Missing); break;
        }
        return verdict.Kind != VerdictKind.NeedsStreams;
    }

    private static Rejection NotFound(StreamId stream) => Decision.Reject("not-found", $"'{stream}' does not exist.");

    /// <summary>An append fails instead, because its callers expect no other outcome than a conflict.</summary>
    private static Verdict Deleted(WriteRequest request, StreamId stream) => request.Binding is not null
        ? Verdict.Rejected(Decision.Reject(Tombstones.Reason, Tombstones.Describe(stream)))
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{stream}' was deleted, and its key cannot be used again. Nothing was written. Choose another key.");

    /// <summary>An optional aggregate counts as absent. The plan rejects a decision that has events for it.</summary>
    private StreamId? NeededButDeleted(ReadOnlySpan<Target> targets)
    {
        for (var i = 0; i < targets.Length; i++)
        {
            if ((i == 0 || targets[i].Required) && context.Tombstones.Has(targets[i].Stream.Value))
                return targets[i].Stream;
        }
        return null;
    }

    private int LimitOf(WriteRequest request) =>
        Math.Max(context.Limits.MaxStreams, request.Binding is { IsQuery: true } ? AggregateLookup.MaxQueryStreams : 0);

    /// <summary>What counts of a call with lookups; null if it needs more aggregates, and does not show what it would write.</summary>
    private Decision? Judge(WriteRequest request, Decision? decision) =>
        _lookup.Excess is { } excess
            ? throw new DaybookException(ErrorCode.HandlerFailed, $"The handler of '{request.Name}' failed: {excess}")
        : _lookup.Absent is { } absent ? NotFound(absent)
        : _lookup.IsVoid && decision is Rejection ? null
        : decision;

    /// <summary>Only the last decision counts against the limit, whatever was locked for earlier ones. A guess does not count.</summary>
    private HashSet<StreamId> NeededWithinLimit(ReadOnlySpan<Target> targets, AggregateLookup? lookup)
    {
        var needed = _plan.Needed(targets, lookup);
        return lookup is { IsVoid: true } || needed.Count - _plan.Consulted <= (lookup?.Limit ?? context.Limits.MaxStreams)
            ? needed : throw new DaybookException(ErrorCode.HandlerFailed,
            $"its events belong to {needed.Count - _plan.Consulted} aggregates by their {(lookup is null ? "tags" : "keys")}; at " +
                $"most {context.Limits.MaxStreams} are allowed (option {nameof(DaybookOptions.MaxStreamsPerTransaction)}).");
    }

    /// <summary>An attempt keeps its locks, so a pure handler repeats its tags. One that does not would take locks without end.</summary>
    private void Widen(WriteRequest request, HashSet<StreamId> needed, bool isShared)
    {
        var widening = request.Extend(_plan.Missing, needed, mustRestart: _plan.HasFoldedInPlace);
        if (!isShared && (request.HasLookups ? widening.Rounds > MaxRounds : widening.Abandoned > context.Limits.MaxStreams))
            throw new DaybookException(ErrorCode.HandlerFailed,
                "its events have other tags or unique values each time, although the states are the same. The handler may be generating " +
                "different ids on each call. Take new ids from the command.");
        if (_plan.HasFoldedInPlace && ++request.Refolds > MaxRefolds)
            throw new DaybookException(ErrorCode.Overloaded,
                $"'{request.Name}' needed other unique values in each of {MaxRefolds} attempts; nothing was written. Try again. To avoid " +
                "this, return a new state from Apply, and take new ids from the command.");
        request.Wait.IsDecided = false;
    }

    /// <summary>A decision that cannot be carried out is a fault of the handler, so the error names the command.</summary>
    private Verdict Plan(WriteRequest request, Decision? decision, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states,
        AggregateLookup? lookup, bool isShared)
    {
        try
        {
            var verdict = _plan.Make(decision, request, targets, states, lookup, context.Now, guesses: isShared || lookup is not null);
            if (verdict.Kind == VerdictKind.NeedsStreams)
                Widen(request, NeededWithinLimit(targets, lookup), isShared);
            else if (verdict.Kind == VerdictKind.Accepted && targets.Length > context.Limits.MaxStreams && targets[^1].IsTag)
                NeededWithinLimit(targets, lookup);
            if (verdict.Kind == VerdictKind.Accepted && request.Binding is { GetsCopies: true } && HandlerCopies.Exist
                && verdict.Writes.Count - _plan.Unchanged.Count != targets.Length)
                HandlerCopies.Check(targets, states, [.. verdict.Writes.Select(static write => write.Stream).Except(_plan.Unchanged)]);
            return verdict;
        }
        catch (ValueRejectedException e)
        {
            return Verdict.Rejected(e.Rejection);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.HandlerFailed or ErrorCode.UnknownType)
        {
            throw request.Unrecordable(e);
        }
    }

    private Verdict SealOutcome(
        in Verdict verdict, WriteRequest request, Decision decision, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var decided = new DecidedCommand
        {
            Command = request.Command, Decision = decision, Result = (EventData?)request.Result, Targets = targets, States = states,
            Events = decision.IsRejected ? [] : verdict.Writes.SelectMany(static write => write.Events),
            Options = request.Options,
        };
        var transform = context.Model.Codec.Transform;
        if (!decision.IsRejected && _plan.Timers.Count > 0)
            transform.SealCommands(decided, _plan.Timers);
        if (request.Options.Receipt is { } receipt)
            request.SealedReceipt = transform.SealReceipt(decided, decision.IsRejected ? receipt with { Address = null } : receipt);
        var recorded = transform.SealOutcome(decided);
        return recorded is null ? verdict
            : recorded is string detail ? verdict with { RecordedDetail = detail }
            : verdict with { RecordedResult = recorded };
    }

    private void Conflict(WriteRequest request, StreamHead head)
    {
        if (request.DefersConflict && head.Version > request.Expected.Named?.Value)
        {
            context.Outbox.Reply(request, WriteRequest.Deferred);
            return;
        }
        var at = recorder.Conflict(request, head);
        Conclude(request, at, new Outcome.Conflict(request.Id, request.First.Stream, new StreamVersion(head.Version)));
    }

    private void Apply(StreamHead head, in StreamWrite write, Location at, long time)
    {
        Advance(head, write.LastVersion, at, time, write.Model, write.State, write.StateIsKnown);
        if (write.StateIsKnown && write.State is { } state)
            recorder.SnapshotIfDue(head, write.Model!, state);
    }

    private void Advance(StreamHead head, long version, Location at, long time, AggregateModel? model, object? state, bool isKnown)
    {
        head.Advance(version, at, time);
        var hot = context.Cache.Put(head, model, state, isKnown);
        hot.ChangedIn = hot.SafeAfter = context.Batches.Open.Number;
        StateSizes.Changed(context, hot, version);
    }

    private void Record(RawAppend request, StreamHead head)
    {
        var (at, version) = (recorder.Events(request, head), head.Version + request.Count);
        Accept(request, at, version);
        Advance(head, version, at, request.Options.OriginalTime?.UtcTicks ?? context.Now, model: null, state: null, isKnown: false);
    }

    private void Record(WriteRequest request, object? result, StreamHead head, in StreamWrite write)
    {
        var at = recorder.Events(request, result, head, write);
        Accept(request, at, write.LastVersion);
        Apply(head, write, at, context.Now);
    }

    private static StreamId? Absent(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        for (var i = 0; i < targets.Length; i++)
        {
            if (targets[i].Required && states[i].State is null)
                return targets[i].Stream;
        }
        return null;
    }

    private void Conclude(WriteRequest request, Location at, Outcome outcome)
    {
        _recorded++;
        context.Guard?.Ids.Confirm(request.Id);
        context.State.Commands.Add(request.Id, at);
        context.Outbox.ReplyWhenDurable(request, outcome);
    }
}
