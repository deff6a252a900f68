namespace Daybook.Core.Rpc;

/// <summary>
/// Where to send what is for a partition, from what the processes claim. The stronger claim wins, and of equal ones the one that changed
/// last: a dead owner never takes its claim back. A wrong entry only costs time, because leases and fences decide who owns a partition.
/// </summary>
/// <remarks>One writer at a time, and any number of readers.</remarks>
internal sealed class OwnerTable<TPeer>
    where TPeer : class
{
    private readonly List<(TPeer Peer, Claims Claims)> _claims = []; // the last change last
    private volatile TPeer?[] _owners = [];

    /// <summary>The processes that claim something.</summary>
    public IEnumerable<TPeer> Claimants => _claims.Select(each => each.Peer);

    /// <returns>Null if no process claims the partition.</returns>
    public TPeer? OwnerOf(PartitionId partition) =>
        _owners is var owners && partition.Value < owners.Length ? owners[partition.Value] : null;

    /// <summary>Whether a process owns the partition, rather than waits for it. Only for the writer.</summary>
    public bool IsOwned(PartitionId partition) => _claims.Exists(each => each.Claims[partition.Value] == Claim.Owning);

    /// <summary>Replaces the claims of a process.</summary>
    /// <returns>Whether they have changed.</returns>
    public bool Note(TPeer peer, Claims claims)
    {
        var index = _claims.FindIndex(each => each.Peer == peer);
        if (claims.IsSameAs(index < 0 ? default : _claims[index].Claims))
            return false;
        if (index >= 0)
            _claims.RemoveAt(index);
        if (!claims.IsEmpty)
            _claims.Add((peer, claims));
        _owners = [.. Enumerable.Range(0, _claims.Select(each => each.Claims.Count).DefaultIfEmpty().Max()).Select(Choose)];
        return true;
    }

    private TPeer? Choose(int partition)
    {
        var (chosen, strongest) = (default(TPeer), Claim.Waiting);
        foreach (var (peer, claims) in _claims)
        {
            if (claims[partition] >= strongest)
                (chosen, strongest) = (peer, claims[partition]);
        }
        return chosen;
    }
}
