using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Shows a <see cref="HomeCluster"/> what its searches ask, and leaves rules out of that.</summary>
internal sealed class WatchedPeers(IIdPeers peers, HomeCluster cluster) : IIdPeers
{
    public async ValueTask<Claimant[]> ClaimAsync(IdClearance clearance)
    {
        if (cluster.Omission == HomeOmission.Lifetime)
            clearance.ValidUntil = TimeSpan.MaxValue;
        if (cluster.Omission == HomeOmission.Renewal && await ListAsync(clearance.Query).ConfigureAwait(false) is var listed
            && listed.Contains(clearance.Claimant!.Value))
            return listed;
        var earlier = await peers.ClaimAsync(clearance).ConfigureAwait(false);
        await cluster.ClaimedAsync().ConfigureAwait(false);
        return cluster.Omission switch
        {
            HomeOmission.LaterClaimants => [.. earlier.Take(1)],
            HomeOmission.EarlierClaimants => [.. earlier.TakeLast(1)],
            _ => earlier,
        };
    }

    public ValueTask<FoundCommand?> RevokeAndFindAsync(Claimant claimant, IdQuery query)
    {
        cluster.AskedClaimants.Add(claimant.Partition.Value);
        return cluster.Omission switch
        {
            HomeOmission.Revocation => peers.FindAsync(claimant.Partition, query),
            HomeOmission.Epoch => peers.RevokeAndFindAsync(claimant with { Epoch = default }, query),
            _ => peers.RevokeAndFindAsync(claimant, query),
        };
    }

    public ValueTask<FoundCommand?> FindAsync(PartitionId partition, IdQuery query) => peers.FindAsync(partition, query);

    private ValueTask<Claimant[]> ListAsync(IdQuery query) => peers.ClaimAsync(new IdClearance(query, revocations: 0));
}
