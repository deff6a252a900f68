using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Jobs beside the partition's own work that need a look at what its owner knows.</summary>
internal sealed class Maintenance(PartitionContext context)
{
    public void Capture(CaptureRequest request)
    {
        context.MarkPersonalForms(); // the state already shows the records of the open entry
        var capture = request.Capture ?? new RecoveryPointCapture(context.State, context.Batches.Open.Entry.Next, request.Ledger);
        var slice = new CapturedSlice(capture, capture.Next(request.Streams, context.Epoch));
        if (slice.Entry is null)
            context.ReplyWhenDurable(request, slice);
        else
            context.Output.Replies.Add(new Reply(request, slice));
    }

    public void Plan(TruncationRequest request)
    {
        var start = request.Manifest.LedgerOf(Limit(request)).First;
        context.ReplyWhenDurable(request, new TruncationPlan(start, context.Batches.Open.Entry.Next, context.State.Streams.Places));
    }

    public void List(KeptStreamsRequest request)
    {
        var kept = new List<KeptStream>(KeptStreamsRequest.Most);
        foreach (var head in context.State.Streams.Slice(request.From, KeptStreamsRequest.Most))
        {
            if (head is { Version: > 0 })
                kept.Add(new KeptStream(new StreamId(head.Name), head.Version, head.Last, head.Snapshot));
        }
        context.ReplyWhenDurable(request, new KeptStreams(kept, context.State.Streams.Places));
    }

    /// <summary>What is seen is true of this owner alone, so no append has to prove it.</summary>
    public void List(LockWaitsRequest request)
    {
        var waits = context.Locks.Waits.OrderByDescending(wait => wait.Waiting).Take(LockWaitsRequest.Most);
        context.Output.Replies.Add(
            new Reply(request, waits.Select(wait => new LockWait(new StreamId(wait.Head.Name), NameOf(wait.Holder), wait.Waiting))
                .ToArray()));
    }

    /// <param name="request">What is asked.</param>
    /// <param name="participant">Asks the coordinators.</param>
    public void List(InDoubtRequest request, Participant participant)
    {
        if (request.AsksAgain)
            participant.QueryPrepared();
        var prepared = context.State.Prepared.Values.Select(
            each => new InDoubtTransaction(each.Id, [.. each.Writes.Select(write => write.Stream.Value)]));
        context.Output.Replies.Add(new Reply(request, new InDoubtReport([.. prepared], [.. context.State.Decided.Keys])));
    }

    private static string NameOf(object? holder) => holder switch
    {
        Branch branch => $"transaction {branch.Id}",
        WriteRequest write => $"command {write.Id}",
        _ => "a read",
    };

    private JournalOffset Limit(TruncationRequest request)
    {
        var manifest = request.Manifest;
        var limit = Math.Min(request.Before.Value, (manifest.RecoveryPoint?.Offset ?? manifest.Start).Value);
        foreach (var (_, at) in context.State.Commands.InOrder().Take(1))
            limit = Math.Min(limit, FirstOf(manifest, at));
        foreach (var prepared in context.State.Prepared.Values)
            limit = Math.Min(limit, FirstOf(manifest, prepared.At));
        return new JournalOffset(limit);
    }

    private static long FirstOf(JournalManifest manifest, Location at) => (manifest.Find(at.Ledger)?.First ?? manifest.Start).Value;
}
