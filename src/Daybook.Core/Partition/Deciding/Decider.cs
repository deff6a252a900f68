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
    private readonly DecisionPlan _plan = new(context.Model.ChecksFolds, context.Naming);

    /// <summary>Forgets the last decision, which may be the last thing that keeps a plugin in memory.</summary>
    public void Forget() => _plan.Clear();

    /// <summary>Decides a command of one aggregate.</summary>
    /// <returns>False when it must begin again, since its events belong to others too:
    /// <see cref="WriteRequest.All"/> has them now.</returns>
    public bool TryDecide(WriteRequest request, StreamHead head, object? state)
    {
        try
        {
            if (!request.Allows(head.Version))
            {
                Conflict(request, head);
                return true;
            }
            if (request is RawAppend raw)
            {
                Record(raw, head);
                return true;
            }
            var target = request.First;
            var found = new StreamState(state, head.Version);
            var writes = Ask(request, new ReadOnlySpan<Target>(in target), new ReadOnlySpan<StreamState>(in found), out var decision);
            if (decision.IsRejected)
                Reject(request, decision);
            else if (writes is null)
                return false;
            else if (writes is [var write])
                Record(request, head, write);
            else
                Record(request, default(LockedWrites), found.Version);
        }
        catch (DaybookException e)
        {
            context.Output.Replies.Add(new Reply(request, e));
        }
        return true;
    }

    /// <summary>Answers a command whose id is in the window from its record, once that is durable (invariant J5).</summary>
    public bool AnswerDuplicate(WriteRequest request)
    {
        if (context.State.Commands.Find(request.Id) is not { } at)
            return false;
        context.AnswerFromRecord(request, at);
        return true;
    }

    /// <summary>Calls the handler, unless an aggregate that must exist is absent, and folds what it decided into new states.</summary>
    /// <returns>Null when it was rejected, or must begin again with more aggregates,
    /// which <see cref="WriteRequest.All"/> has now.</returns>
    public List<StreamWrite>? Ask(
        WriteRequest request, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, out Decision decision)
    {
        var hasPersonalData = context.Model.Codec.Transforms;
        request.Sealed = hasPersonalData ? WriteRequest.Undecided : null;
        if (request.NeedsState && Absent(targets, states) is { } absent)
        {
            decision = Decision.Reject("not-found", $"'{absent}' does not exist.");
            return null;
        }
        context.Watch.Enter(request);
        try
        {
            decision = request.Decide(states,
                new CommandContext(request.Id, new DateTimeOffset(context.Now, TimeSpan.Zero), request.Options.Tenant));
            var writes = decision.IsRejected ? null : Plan(request, decision, targets, states);
            if (!decision.IsRejected && writes is null)
                decision = _plan.Refusal ?? decision;
            else if (hasPersonalData)
                request.Sealed = context.Model.Codec.Transform.SealOutcome(new()
                {
                    Command = request.Command, Decision = decision, Result = (EventData?)request.Result, Targets = targets, States = states,
                    Events = writes?.SelectMany(static write => write.Events) ?? [],
                });
            return writes;
        }
        finally
        {
            context.Watch.Leave();
        }
    }

    /// <summary>What a decision does; one that cannot be carried out is a fault of the handler, which the error names by its
    /// command.</summary>
    private List<StreamWrite>? Plan(WriteRequest request, Decision decision, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        try
        {
            if (_plan.Make(decision, targets, request.Named, states) is { } writes)
                return writes;
            if (_plan.Refusal is not null)
                return null;
            if (targets.Length + _plan.Missing.Count - _plan.Consulted > context.Limits.MaxStreams)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"its events belong to {targets.Length + _plan.Missing.Count} aggregates by their tags; at most " +
                    $"{context.Limits.MaxStreams} are allowed (option {nameof(DaybookOptions.MaxStreamsPerTransaction)}). " +
                    "If there should be few, the handler names others at each call: take new ids from the command.");
            request.Extend(_plan.Missing);
            return null;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.HandlerFailed or ErrorCode.UnknownType)
        {
            throw request.Unrecordable(e);
        }
    }

    public void Reject(WriteRequest request, Decision decision)
    {
        var at = recorder.Rejected(request, decision.Reason!, request.Sealed as string ?? decision.Detail);
        Conclude(request, at, new Outcome.Rejected(request.Id, decision.Reason!, decision.Detail));
    }

    /// <summary>Records a command whose events all lie in this partition.</summary>
    public void Record(WriteRequest request, LockedWrites writes, long resultVersion)
    {
        var at = recorder.Events(request, writes, resultVersion);
        Accept(request, at, resultVersion);
        Apply(writes, at);
    }

    /// <summary>Notes a command as accepted by the record just written.</summary>
    public void Accept(WriteRequest request, Location at, long resultVersion)
    {
        var position = new Position(context.Id, context.Batches.Open.Entry.Next.Plus(-1));
        Conclude(request, at, new Outcome.Accepted(request.Id, position, new StreamVersion(resultVersion)) { Result = request.Result });
    }

    /// <summary>Advances streams of this partition by a record just written, or by the prepared one that it resolves.</summary>
    public void Apply(LockedWrites writes, Location at)
    {
        var batch = context.Batches.Open.Number;
        while (writes.TryNext(out var head, out var write))
            Apply(head, write, at, batch);
    }

    private void Conflict(WriteRequest request, StreamHead head)
    {
        if (request.DefersConflict && head.Version > request.Expected.Named?.Value)
        {
            context.Output.Replies.Add(new Reply(request, WriteRequest.Deferred));
            return;
        }
        var at = recorder.Conflict(request, head);
        Conclude(request, at, new Outcome.Conflict(request.Id, request.First.Stream, new StreamVersion(head.Version)));
    }

    private void Apply(StreamHead head, in StreamWrite write, Location at, long batch)
    {
        Advance(head, write.LastVersion, at, batch, write.Model, write.State, write.StateIsKnown);
        if (write.StateIsKnown && write.State is { } state)
            recorder.SnapshotIfDue(head, write.Model!, state);
    }

    private void Advance(StreamHead head, long version, Location at, long batch, AggregateModel? model, object? state, bool isKnown)
    {
        (head.Version, head.Last) = (version, at);
        var hot = context.Cache.Put(head, model, state, isKnown);
        (hot.ChangedIn, hot.SafeAfter) = (batch, batch);
    }

    private void Record(RawAppend request, StreamHead head)
    {
        var (at, version) = (recorder.Events(request, head), head.Version + request.Count);
        Accept(request, at, version);
        Advance(head, version, at, context.Batches.Open.Number, model: null, state: null, isKnown: false);
    }

    private void Record(WriteRequest request, StreamHead head, in StreamWrite write)
    {
        var at = recorder.Events(request, head, write);
        Accept(request, at, write.LastVersion);
        Apply(head, write, at, context.Batches.Open.Number);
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
        context.State.Commands.Add(request.Id, at);
        context.Batches.Open.Replies.Add(new Reply(request, outcome));
    }
}
