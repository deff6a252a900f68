namespace Daybook.BookKeeper.Quorums;

/// <summary>Decides whether the copies of an entry are in enough racks. Each writer and each recovery has its own.</summary>
/// <param name="needed">The minimum number of racks.</param>
/// <param name="rackOf">Returns a bookie's rack. A bookie without one counts for no rack.</param>
internal sealed class RackQuorum(int needed, Func<BookieId, string?> rackOf)
{
    private string?[] _racks = [];

    public int Needed => needed;

    /// <summary>Looks up the racks of a new or changed ensemble.</summary>
    public RackQuorum Follow(IEnumerable<BookieId> ensemble)
    {
        _racks = [.. ensemble.Select(rackOf)];
        return this;
    }

    public bool IsReached(in AckSet acks) => Count(acks) >= needed;

    /// <summary>The number of racks that have acknowledged the entry.</summary>
    public int Count(in AckSet acks)
    {
        var count = 0;
        for (var position = 0; position < _racks.Length; position++)
        {
            var isNew = acks.Has(position) && _racks[position] is not null;
            for (var earlier = 0; isNew && earlier < position; earlier++)
                isNew = !acks.Has(earlier) || _racks[earlier] != _racks[position];
            count += isNew ? 1 : 0;
        }
        return count;
    }
}
