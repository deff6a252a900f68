using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Jobs beside the partition's own work that need a look at what its owner knows.</summary>
internal sealed class Maintenance(PartitionContext context)
{
    public void Capture(CaptureRequest request)
    {
        context.NoteFormat(); // the state already shows the records of the open entry
        var capture = request.Capture ?? new RecoveryPointCapture(context.State, context.Batches.Open.Entry.Next, request.Ledger);
        var slice = new CapturedSlice(capture, capture.Next(context.Epoch));
        if (slice.Entry is null)
            context.Outbox.ReplyWhenDurable(request, slice);
        else
            context.Outbox.Reply(request, slice);
    }

    public void Plan(TruncationRequest request)
    {
        var start = request.Ledgers.Holding(Limit(request)).First;
        context.Outbox.ReplyWhenDurable(request, new TruncationPlan(start, context.Batches.Open.Entry.Next));
    }

    private JournalOffset Limit(TruncationRequest request)
    {
        var limit = request.Before.Value;
        foreach (var (_, at) in context.State.Commands.InOrder().Take(1))
            limit = Math.Min(limit, FirstOf(request.Ledgers, at));
        foreach (var prepared in context.State.Prepared.Values)
            limit = Math.Min(limit, FirstOf(request.Ledgers, prepared.At));
        return new JournalOffset(limit);
    }

    private static long FirstOf(IReadOnlyList<JournalLedger> ledgers, Location at) =>
        ledgers[Math.Max(ledgers.IndexOf(at.Ledger), 0)].First.Value;
}
