using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Answers the members of a batch that only read. They see the states in which the batch locked its streams, and never a tentative one.
/// That orders them before the batch's commands, none of which had its answer when they arrived.
/// </summary>
internal sealed class BatchReads(PartitionContext context)
{
    /// <summary>Call it when all votes are in, and before any command of the batch is recorded.</summary>
    public void Answer(TransactionBatch batch)
    {
        var (unconfirmed, changedIn) = (UnconfirmedIn(batch), batch.SafeAfter());
        foreach (var member in batch.Members)
        {
            if (member.Reads is not { } reads)
                continue;
            foreach (var read in reads)
            {
                var moment = new Moment(StatesOf(batch, read.Targets), unconfirmed) { NotFound = member.Verdict.Rejection };
                context.Outbox.ReplyFromMemory(read, moment, changedIn);
            }
            member.Status = MemberStatus.Done;
        }
    }

    /// <summary>Answers a coordinator's question whether the states that this partition granted are durable.</summary>
    public void Confirm(ConfirmRequest request)
    {
        if (request.Epoch == context.Epoch)
            context.Outbox.ReplyFromAllMemory(request, true);
        else
            context.Outbox.Fail(request, new DaybookException(ErrorCode.NotOwner,
                $"Partition {context.Id} changed its owner during the read; try again."));
    }

    private StreamState[] StatesOf(TransactionBatch batch, Target[] targets)
    {
        var states = new StreamState[targets.Length];
        for (var i = 0; i < states.Length; i++)
        {
            ref readonly var part = ref batch.PartIn(context.Map.Of(targets[i].Stream));
            states[i] = batch.StateOf(part, part.Targets.Span.BinarySearch(new ByName(targets[i].Stream.Value)));
        }
        return states;
    }

    /// <summary>On an ordered store, a grant and the vote for a prepared record leave before they are durable. A command's own record
    /// makes up for that, but a read has none.</summary>
    private (PartitionId, Epoch)[] UnconfirmedIn(TransactionBatch batch)
    {
        List<(PartitionId, Epoch)>? found = null;
        foreach (ref readonly var part in batch.Parts)
        {
            if (part.Grant is { } grant && !(grant.IsDurable && part.Proposals is []) && context.SharesOrder(part.Partition))
                (found ??= []).Add((part.Partition, grant.Epoch));
        }
        return found?.ToArray() ?? [];
    }

    private readonly struct ByName(string name) : IComparable<Target>
    {
        public int CompareTo(Target other) => string.CompareOrdinal(name, other.Stream.Value);
    }
}
