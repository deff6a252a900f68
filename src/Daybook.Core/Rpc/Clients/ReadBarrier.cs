using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>
/// Lets a read of a whole partition see every command that was acknowledged before it. A client gets its reply before the participants
/// record the commit, and such a read takes no lock that would make it wait for them.
/// </summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="time">Limits the wait. It must run even if a test has stopped the book's clock.</param>
internal sealed class ReadBarrier(IPartitionClient partitions, TimeProvider time)
{
    /// <summary>A transaction can stay in doubt for as long as its coordinator has no owner.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(5);

    /// <summary>The records of a partition, including those of all these commands.</summary>
    public async ValueTask<FeedRange> RangeAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        await PassAsync(partition, prefix: "", cancellationToken).ConfigureAwait(false);
        return await partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for those commands' events in the streams that have a prefix, which may be empty.</summary>
    /// <returns>An offset after those events.</returns>
    /// <exception cref="DaybookException">A transient error if the read could lack some of them.</exception>
    public async ValueTask<JournalOffset> PassAsync(PartitionId partition, string prefix, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await partitions.QueryAsync(new BarrierRpc(partition, prefix), ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new DaybookException(ErrorCode.Unavailable,
                $"The read could lack acknowledged events, because partition {partition} has a transaction in doubt, or its owner does " +
                "not respond. Try again.");
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner
            && partitions is LocalPartitionClient { Router: var router } && !router.Map.All.Any(router.Owns))
        {
            throw new DaybookException(ErrorCode.Unavailable,
                "The read could lack acknowledged events, because this process does not own the book, and cannot ask its owner. " +
                "Subscribe instead, or run the processes as replicas.", e);
        }
    }
}
