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

    /// <summary>Waits for those commands' events in the streams that have a prefix, which may be empty.</summary>
    /// <returns>An offset after those events, or 0 if the owner has not responded in time.</returns>
    public async ValueTask<JournalOffset> PassAsync(PartitionId partition, string prefix, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await partitions.QueryAsync(new BarrierRpc(partition, prefix), ending.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException) // an owner before 0.5.0 refuses the request
        {
            cancellationToken.ThrowIfCancellationRequested();
            return default;
        }
    }
}
