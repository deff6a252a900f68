using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Keeps a partition's machine from recording an id that another partition has (invariant J5).</summary>
/// <param name="ids">The partition in the directory.</param>
/// <param name="epoch">That of its owner.</param>
internal sealed class IdGuard(PartitionIds ids, Epoch epoch)
{
    private readonly IdDirectory _directory = ids.Directory;

    public PartitionIds Ids => ids;

    /// <summary>The monotonic time of this turn.</summary>
    public TimeSpan Clock { get; set; }

    /// <summary>Ends the clearance of a request that has its reply. Any thread may call it.</summary>
    public static void Release(IdDirectory? directory, WriteRequest request)
    {
        if (request.Clearance is not { } clearance)
            return;
        request.Clearance = null;
        var shard = directory!.ShardOf(request.Id);
        using (shard.Enter())
            shard.Close(clearance);
    }

    public void Prefetch(CommandId id) => _directory.ShardOf(id).Prefetch(id);

    /// <summary>Whether the other partitions must be searched. <see cref="TryReserve"/> has the last word.</summary>
    public bool NeedsSearch(WriteRequest request)
    {
        if (request.Clearance is { } clearance)
            return clearance.IsRevoked || Clock > clearance.ValidUntil;
        return request.NeedsClearance = IsChecked(request) && (_directory.IsSpread || request.NeedsClearance || MayBeElsewhere(request));
    }

    /// <summary>Whether a request waits for its search outside the queue of its stream. Other processes may take long to respond, and
    /// the senders of such commands cannot rely on an order.</summary>
    public bool WaitsApart(WriteRequest request) => _directory.IsSpread && request is { Clearance: not null, Options.IsRebuilt: true };

    /// <summary>The clearance that a search must open; null if none is needed.</summary>
    public IdClearance? BeginSearch(WriteRequest request)
    {
        if (!NeedsSearch(request))
            return null;
        var revocations = request.Clearance?.Revocations + 1 ?? 0;
        Release(_directory, request);
        return request.Clearance = new IdClearance(QueryOf(request), revocations)
        {
            Claimant = request is RetryProbe ? null : new Claimant(ids.Partition, epoch),
            Cause = request.Options.CausedAt,
            ValidUntil = Clock + IdClearance.Lifetime,
        };
    }

    /// <summary>Notes a locked aggregate of a command. The key of a new one may have been generated for this attempt.</summary>
    /// <returns>True if the command needs a search because of it.</returns>
    public bool NeedsSearchToCreate(WriteRequest request, in Target target, long version)
    {
        if (!_directory.IsSpread || version > 0 || target.Required || target.IsTwin || request.Clearance is not null)
            return false;
        request.NeedsClearance = true;
        return NeedsSearch(request);
    }

    /// <summary>Takes the id for a record that is written in this step. Call <see cref="PartitionIds.EndReservation"/> after it.</summary>
    /// <returns>False if the request needs a search first.</returns>
    public bool TryReserve(WriteRequest request)
    {
        var shard = _directory.ShardOf(request.Id);
        using (shard.Enter())
        {
            if (NeedsSearch(request))
                return false;
            ids.Reserve(shard, request.Id);
            return true;
        }
    }

    private bool MayBeElsewhere(WriteRequest request)
    {
        if (_directory.ShardOf(request.Id).HasOther(request.Id, ids.Partition))
            return true;
        var version = _directory.Version;
        if (request.DirectoryVersion != version && _directory.MayBeOutsideWindows(QueryOf(request)))
            return true;
        request.DirectoryVersion = version;
        return false;
    }

    private bool IsChecked(WriteRequest request)
    {
        var target = request.First;
        if (target.Model is null && EngineEvents.IsPartitionStream(target.Stream)) // each heir of a partition may end the same timer
            return false;
        if (request is RetryProbe { Options: { IsRebuilt: false, Receipt: null } }) // only a command of the same aggregate can match
            return false;
        return !_directory.IsSpread || IsCheckedInCluster(request);
    }

    /// <summary>A tenant that is placed as a group has all its ids in one partition.</summary>
    private bool IsCheckedInCluster(WriteRequest request) =>
        (_directory.Scope == CommandIdScope.Book
            || (_directory.Scope == CommandIdScope.Automatic && (request.NeedsClearance || request.Options.IsRebuilt)))
        && (_directory.Map.Rule.IsSpread || _directory.Map.OfGroup(TenantScope.Of(request.Options)) is null);

    private IdQuery QueryOf(WriteRequest request) => new(request.Id, request.CausedAt, ids.Partition);
}
