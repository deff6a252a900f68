using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>What a search asks of single partitions, wherever they are owned. Each call throws a transient error if no owner responds
/// within the request timeout.</summary>
internal interface IIdPeers
{
    /// <summary>Claims the id of an open clearance at its home.</summary>
    /// <returns>Those that have claimed it before.</returns>
    ValueTask<Claimant[]> ClaimAsync(IdClearance clearance);

    /// <inheritdoc cref="ClaimantRpc"/>
    ValueTask<FoundCommand?> RevokeAndFindAsync(Claimant claimant, IdQuery query);

    /// <inheritdoc cref="RecordedCommandRpc"/>
    ValueTask<FoundCommand?> FindAsync(PartitionId partition, IdQuery query);
}

/// <inheritdoc cref="IIdPeers"/>
/// <param name="router">The partitions of this process.</param>
/// <param name="remote">Those of other processes; null for a book with one owner.</param>
/// <param name="services">Has the timeout.</param>
internal sealed class IdPeers(PartitionRouter router, RemotePartitions? remote, PartitionServices services) : IIdPeers
{
    public ValueTask<Claimant[]> ClaimAsync(IdClearance clearance)
    {
        var claim = new IdClaim(IdHome.KeyOf(clearance.Query.Id), clearance.Query.CausedAt, clearance.Claimant);
        return AskAsync(new ClaimRpc(IdHome.PartitionOf(claim.Key, router.Map), claim));
    }

    public ValueTask<FoundCommand?> RevokeAndFindAsync(Claimant claimant, IdQuery query) => AskAsync(new ClaimantRpc(claimant, query));

    public ValueTask<FoundCommand?> FindAsync(PartitionId partition, IdQuery query) =>
        AskAsync(new RecordedCommandRpc(partition, query.Id, query.CausedAt));

    private async ValueTask<TResponse> AskAsync<TResponse>(IdRpc<TResponse> request)
    {
        try
        {
            if (remote is null || router.Owns(request.Partition))
                return await request.RunAsync(router).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            await router.ArrivedAsync(request.Partition, services.Limits.RequestTimeout).ConfigureAwait(false);
        }
        return remote is null
            ? await request.RunAsync(router).ConfigureAwait(false)
            : await remote.QueryAsync(request, CancellationToken.None).ConfigureAwait(false);
    }
}
