using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Finds the places of committed transactions in their coordinator's journal, by reading back from their last commit. The
/// response has null for a decision that was truncated or has no number.</summary>
/// <param name="partition">The coordinator.</param>
/// <param name="transactions">The transactions.</param>
/// <param name="through">No later record is searched.</param>
/// <param name="isCopied">Whether a repartitioning has placed the only transaction. Any partition can then have its first record, and
/// no other command lies between that and <paramref name="through"/>.</param>
internal sealed class DecisionsQuery(PartitionId partition, TransactionId[] transactions, SequenceNumber through, bool isCopied)
    : RpcRequest<OrderKey?[]>(Number, partition)
{
    public const RpcKind Number = (RpcKind)87;

    private const int RecordsAtOnce = 256;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static DecisionsQuery Read(ref RecordDecoder decoder)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var transactions = decoder.ReadList(leastBytes: 3, (ref decoder) => decoder.ReadTransaction());
        return new(partition, transactions, decoder.ReadSequence(), decoder.ReadByte() == 1);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteList(transactions, static (encoder, transaction) => encoder.WriteTransaction(transaction));
        encoder.WriteSequence(through);
        encoder.WriteByte(isCopied ? (byte)1 : (byte)0);
    }

    public override async ValueTask<OrderKey?[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var feed = owner.Router.OwnerOf(Partition).Feed;
        var found = transactions.Distinct().ToDictionary(each => each, _ => default(OrderKey?));
        var missing = found.Count;
        var end = await EndAsync(feed, cancellationToken).ConfigureAwait(false);
        while (missing > 0 && end > feed.Start)
        {
            var from = new JournalOffset(Math.Max(feed.Start.Value, end.Value - RecordsAtOnce));
            foreach (var step in await ReadBackwardsAsync(feed, from, end, cancellationToken).ConfigureAwait(false))
            {
                var isWanted = step.Kind != TransactionStep.None && found.ContainsKey(step.Transaction);
                if (isCopied && !isWanted)
                    return [.. transactions.Select(each => found[each])];
                if (!isWanted || !(isCopied || step.Kind == TransactionStep.Decided))
                    continue;
                found[step.Transaction] = step.Number.IsStored ? new OrderKey(step.Number, step.Position) : null;
                missing -= isCopied ? 0 : 1;
            }
            end = from;
        }
        return [.. transactions.Select(each => found[each])];
    }

    public override OrderKey?[] ReadResponse(ref RecordDecoder decoder)
    {
        var places = new OrderKey?[transactions.Length];
        for (var i = 0; i < places.Length; i++)
            places[i] = RewindWire.ReadPlace(ref decoder);
        return places;
    }

    protected override void WriteResponse(RecordEncoder encoder, OrderKey?[] response)
    {
        foreach (var place in response)
            RewindWire.WritePlace(encoder, place);
    }

    /// <summary>An offset from which all numbers are too high.</summary>
    private async Task<JournalOffset> EndAsync(PartitionFeed feed, CancellationToken cancellationToken)
    {
        var low = feed.Start.Value;
        var high = feed.Head.Value;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (await feed.NumberAtAsync(new(middle), cancellationToken).ConfigureAwait(false) > through)
                high = middle;
            else
                low = middle + 1;
        }
        return new(high);
    }

    private static async Task<Stack<JournalStep>> ReadBackwardsAsync(
        PartitionFeed feed, JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        var steps = new Stack<JournalStep>();
        while (from < end)
        {
            var batch = await feed.ReadStepsAsync(from, RecordsAtOnce, null, cancellationToken).ConfigureAwait(false);
            foreach (var step in batch.Steps.TakeWhile(each => each.Position.Offset < end))
                steps.Push(step with { Events = [] });
            from = batch.Next;
        }
        return steps;
    }
}
