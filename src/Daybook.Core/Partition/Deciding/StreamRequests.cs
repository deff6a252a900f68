using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Requests that concern one stream. Each runs when the stream is free;
/// one that must wait for the state keeps the stream meanwhile.</summary>
internal sealed class StreamRequests(PartitionContext context, Decider decider, Recorder recorder)
{
    /// <summary>The request that is being run; it stays set if an exception ends everything in its middle.</summary>
    public Request? Running { get; private set; }

    /// <summary>Runs a request now if its stream is free; else it waits for its turn. A command that has its record needs no turn,
    /// which may be long in coming.</summary>
    public void Begin(Request request, StreamHead head)
    {
        if (!head.IsLocked)
            Run(request, head);
        else if (request is not WriteRequest write || NeedsTurn(write))
            context.Locks.TryTake(head, request);
    }

    /// <summary>Runs a request whose stream is free or its own.</summary>
    public void Run(Request request, StreamHead head)
    {
        Running = request;
        var isDone = request switch
        {
            WriteRequest write => TryWrite(write, head),
            ReadRequest read => TryRead(read, head),
            SnapshotRequest snapshot => TryWriteSnapshot(snapshot, head),
            ResolutionRequest resolution => ReplyResolved(resolution),
            _ => throw new InvalidOperationException($"A {request.GetType().Name} does not apply to a single stream."),
        };
        if (isDone)
            context.Leave(head, request);
        Running = null;
    }

    /// <summary>The state that a request waited for could not be loaded.</summary>
    public void Fail(Request request, StreamHead head, DaybookException error)
    {
        context.Leave(head, request);
        context.Outbox.Fail(request, request is SnapshotRequest snapshot ? snapshot.Unsafe(error) : error);
    }

    private bool NeedsTurn(WriteRequest write) =>
        context.History.Check(write) is var check && (check == IdCheck.New || (check == IdCheck.Pending && !TryWaitApart(write)));

    private bool TryWaitApart(WriteRequest write)
    {
        if (context.Guard?.WaitsApart(write) != true)
            return false;
        context.History.Wait(write, held: null);
        return true;
    }

    private bool TryWrite(WriteRequest write, StreamHead head)
    {
        object? state = null;
        if (context.Skips(write))
            return true;
        if (context.History.Check(write) is var check and not IdCheck.New)
            return check == IdCheck.Answered || TryWaitApart(write) || AwaitIndex(write, head);
        if (write is RetryProbe probe)
        {
            context.Outbox.ReplyFromMemory(probe, probe.NotRecorded);
            return true;
        }
        if (write.NeedsState ? !StateCache.TryGet(head, write.First.Model, out state) : !head.IsResolved)
            return Load(write, head, write.NeedsState ? write.First.Model : null);
        if (context.Guard is { } guard && (guard.NeedsSearchToCreate(write, write.First, head.Version) || !guard.TryReserve(write)))
            return TryWrite(write, head); // which starts the search
        write.Wait.IsDecided = true;
        var isDone = decider.TryDecide(write, head, state);
        context.Guard?.Ids.EndReservation();
        if (isDone)
            return true;
        if (!head.IsLocked)
            context.Locks.TryTake(head, write);
        context.PendingRedecisions.Enqueue((write, head));
        return false;
    }

    private bool TryRead(ReadRequest read, StreamHead head)
    {
        object? state = null;
        if (read.Model is not null ? !StateCache.TryGet(head, read.Model, out state) : !head.IsResolved)
            return Load(read, head, read.Model);
        if (read.Survey is { } survey)
            head.Adopt(survey);
        context.Outbox.ReplyFromMemory(read, head.ViewWith(state), head.Hot?.ChangedIn ?? 0);
        return true;
    }

    private bool TryWriteSnapshot(SnapshotRequest request, StreamHead head)
    {
        if (head.IsResolved && request.Replaces is { } outdated && head.Snapshot != outdated)
        {
            context.Outbox.ReplyWhenDurable(request, head.Snapshot);
            return true;
        }
        if (request.Cost is { } cost)
            return SnapshotAfterLoad(request, head, cost);
        if (!StateCache.TryGet(head, request.Model, out var state))
            return Load(request, head, request.Model);
        try
        {
            if (state is null && request.Model.Conventions.Deletions is null && !context.Tombstones.Has(head.Name))
                throw new DaybookException(ErrorCode.InvalidArgument, "its events make no state");
            context.Cache.Warm(head);
            recorder.Snapshot(head, request.Model, state);
            context.Outbox.ReplyWhenDurable(request, head.Snapshot);
        }
        catch (DaybookException e)
        {
            context.Outbox.FailWhenDurable(request, request.Unsafe(e));
        }
        return true;
    }

    private bool SnapshotAfterLoad(SnapshotRequest request, StreamHead head, LoadCost cost)
    {
        if (StateCache.TryGet(head, request.Model, out var state) && state is not null)
        {
            head.Hot!.Cost = head.Hot.Cost.AtLeast(cost);
            recorder.SnapshotIfDue(head, request.Model, state);
        }
        context.Outbox.ReplyWhenDurable(request, head.Snapshot);
        return true;
    }

    private bool ReplyResolved(ResolutionRequest request)
    {
        context.Outbox.ReplyWhenDurable(request, context.Batches.Open.Entry.Next.Plus(-1));
        return true;
    }

    private bool AwaitIndex(WriteRequest write, StreamHead head)
    {
        if (!head.IsLocked)
            context.Locks.TryTake(head, write);
        context.History.Wait(write, head);
        return false;
    }

    private bool Load(Request request, StreamHead head, AggregateModel? model)
    {
        if (!head.IsLocked)
            context.Locks.TryTake(head, request);
        context.Load(head, model);
        return false;
    }
}
