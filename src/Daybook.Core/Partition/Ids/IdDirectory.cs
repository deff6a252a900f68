using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Knows which partitions of this process may have recorded a command id (docs/design/command-ids.md#the-scope-of-an-id). It has the
/// hashes of their windows, and their runs. An id enters a run before it leaves the window, so readers look at the runs last.
/// Thread-safe.
/// </summary>
/// <param name="map">The partitions of the book.</param>
/// <param name="scope">Which commands are checked.</param>
/// <param name="isSpread">Whether other processes own partitions at the same time.</param>
internal sealed class IdDirectory(PartitionMap map, CommandIdScope scope, bool isSpread)
{
    private const int ShardBits = 6;

    private readonly IdShard[] _shards = [.. Enumerable.Range(0, 1 << ShardBits).Select(_ => new IdShard())];
    private readonly Lock _changing = new();
    private volatile View _view = new(new PartitionIds?[map.Count], IdRange.Empty, Version: 1, IsComplete: false);

    public PartitionMap Map => map;

    public CommandIdScope Scope => scope;

    public bool IsSpread => isSpread;

    /// <summary>Null unless this process claims ids at their homes, or will once the book has the level.</summary>
    public KnownPeriod? Period { get; init; }

    /// <summary>Changes whenever the result of <see cref="MayBeOutsideWindows"/> may change. Never 0.</summary>
    public int Version => _view.Version;

    /// <summary>Opens a clearance, and finds the command that another partition has recorded under its id.</summary>
    public Func<IdClearance, Task<FoundCommand?>> SearchAsync { get; set; } = null!;

    public IdShard ShardOf(CommandId id) => _shards[(uint)id.Value.GetHashCode() * 0x9E3779B1 >> (32 - ShardBits)];

    /// <summary>Whether another partition is unknown here, or may have the id in a run.</summary>
    public bool MayBeOutsideWindows(in IdQuery query)
    {
        var view = _view;
        if (!view.IsComplete)
            return true;
        foreach (var member in view.MembersFor(query.Id))
        {
            if (member!.MayHaveInRuns(query))
                return true;
        }
        return false;
    }

    /// <param name="queries">The ids.</param>
    /// <param name="revokes">True if they come from another process, whose records would not revoke the clearances here.</param>
    public IdSurvey Survey(ReadOnlySpan<IdQuery> queries, bool revokes)
    {
        var (members, hits) = (_view.Members, new List<(int, PartitionId)>());
        for (var i = 0; i < queries.Length; i++)
        {
            var shard = ShardOf(queries[i].Id);
            using (shard.Enter())
            {
                shard.Collect(queries[i], i, hits);
                if (revokes)
                    shard.RevokeOthers(queries[i].Id, queries[i].Asker);
            }
            foreach (var member in _view.MembersFor(queries[i].Id))
            {
                if (member?.MayHaveInRuns(queries[i]) == true)
                    hits.Add((i, member.Partition));
            }
        }
        return new IdSurvey([.. members.Where(IsCurrent).Select(member => member!.Partition)], hits)
        {
            IsClaiming = Period is not null,
        };
    }

    /// <summary>Revokes the clearances that other partitions than the asker have for an id.</summary>
    public void RevokeOthers(in IdQuery query)
    {
        var shard = ShardOf(query.Id);
        using (shard.Enter())
            shard.RevokeOthers(query.Id, query.Asker);
    }

    /// <summary>Adds a partition whose window is in the shards, in place of its earlier ownership.</summary>
    public void Join(PartitionIds member)
    {
        lock (_changing)
        {
            var members = MembersWith(member.Partition, member);
            Change(members, member.Runs, !isSpread && Array.TrueForAll(members, other => other?.Lease == member.Lease));
        }
    }

    /// <summary>Call it before the member's ids leave the shards.</summary>
    public void Leave(PartitionIds member)
    {
        lock (_changing)
        {
            if (_view.Members[member.Partition.Value] == member)
                Change(MembersWith(member.Partition, null), CommandRuns.None, isComplete: false);
        }
    }

    /// <summary>Notes the new runs of a member.</summary>
    public void Include(CommandRuns runs)
    {
        lock (_changing)
            Change(_view.Members, runs, _view.IsComplete);
    }

    /// <summary>Whether a member is still here, and no other process can have owned its partition since it joined (invariant F4).</summary>
    private bool IsCurrent(PartitionIds? member) => member is { Lease.IsValid: true } && _view.Members[member.Partition.Value] == member;

    private PartitionIds?[] MembersWith(PartitionId partition, PartitionIds? member)
    {
        PartitionIds?[] members = [.. _view.Members];
        members[partition.Value] = member;
        return members;
    }

    private void Change(PartitionIds?[] members, CommandRuns runs, bool isComplete) =>
        _view = new View(members, _view.InRuns.With(runs.Ids), unchecked(_view.Version + 2), isComplete);

    /// <param name="Members">By partition.</param>
    /// <param name="InRuns">Covers the ids of all their runs.</param>
    /// <param name="Version">An odd number.</param>
    /// <param name="IsComplete">Whether all partitions have joined under one lease of the book.</param>
    private sealed record View(PartitionIds?[] Members, IdRange InRuns, int Version, bool IsComplete)
    {
        /// <summary>None for a fresh time-ordered id.</summary>
        public PartitionIds?[] MembersFor(CommandId id) => InRuns.MayContain(CommandKey.Of(id, key: 0)) ? Members : [];
    }
}
