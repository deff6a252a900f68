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
    /// <summary>Reads must stay available while a transaction is in doubt or an owner is unreachable.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(5);

    /// <summary>The records of a partition, including those of all these commands.</summary>
    public async ValueTask<FeedRange> RangeAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        await PassAsync(partition, prefix: "", cancellationToken).ConfigureAwait(false);
        return await partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for those commands' events in the streams that have a prefix, which may be empty.</summary>
    /// <returns>An offset after those events, or 0 if the owner has not responded in time.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: the owner has no room for the request.</exception>
    public async ValueTask<JournalOffset> PassAsync(PartitionId partition, string prefix, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await partitions.QueryAsync(new BarrierRpc(partition, prefix), ending.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (LetsReadContinue(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return default;
        }
    }

    /// <summary>The owner is missing or broken, or the time is up. An overloaded one can respond to a retry.</summary>
    private static bool LetsReadContinue(Exception error) =>
        error is OperationCanceledException or DaybookException { Code: not ErrorCode.Overloaded };
}
