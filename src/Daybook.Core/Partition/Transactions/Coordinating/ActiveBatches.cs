using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The batches that a coordinator has begun and not ended. It numbers their transactions.</summary>
internal sealed class ActiveBatches(PartitionContext context)
{
    private readonly Dictionary<TransactionId, TransactionBatch> _byMember = [];
    private readonly BranchPool<TransactionBatch> _pool = new();

    /// <summary>The number of the newest transaction.</summary>
    public long LastNumber { get; private set; }

    /// <summary>A copy, so that the caller may end them.</summary>
    public TransactionBatch[] All => [.. _byMember.Where(each => each.Key == each.Value.Id).Select(each => each.Value)];

    /// <summary>The batch that a transaction is a member of; null if that has ended.</summary>
    public TransactionBatch? Find(TransactionId transaction) => _byMember.GetValueOrDefault(transaction);

    /// <summary>Begins a batch. Its members get consecutive numbers, and it has the id of the first.</summary>
    public TransactionBatch Add(ReadOnlySpan<BatchMember> members, Target[] streams)
    {
        var batch = _pool.Take();
        foreach (var member in members)
        {
            member.Begin(new TransactionId(context.Id, context.Epoch, ++LastNumber));
            _byMember.Add(member.Id, batch);
        }
        return batch.For(members, streams, context.Map);
    }

    public void Remove(TransactionBatch batch)
    {
        foreach (var member in batch.Members)
            _byMember.Remove(member.Id);
        _pool.Return(batch);
    }

    /// <inheritdoc cref="BranchPool{TBranch}.EndTurn"/>
    public void EndTurn() => _pool.EndTurn();
}
