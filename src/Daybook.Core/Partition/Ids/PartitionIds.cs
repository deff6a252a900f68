using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Keeps the ids of one ownership in the <see cref="IdDirectory"/>. A sole owner keeps them there until the partition's next ownership
/// begins, so the other partitions continue meanwhile. Only the owner's turns change it, and afterwards its host.
/// </summary>
internal sealed class PartitionIds
{
    /// <summary>Ids are removed in groups, so that their memory can be prefetched.</summary>
    private const int RemovedTogether = 16;

    private readonly CommandWindow _window;
    private readonly List<CommandId> _dropped = new(RemovedTogether);
    private volatile CommandRuns _runs;
    private CommandId? _reserved;

    /// <summary>Joins the directory with a replayed state.</summary>
    public PartitionIds(IdDirectory directory, PartitionId partition, ILease lease, PartitionState state)
    {
        (Directory, Partition, Lease, _window, _runs) = (directory, partition, lease, state.Commands, state.Runs);
        foreach (var ids in _window.InOrder().Select(command => Prefetched(command.Key)).Chunk(RemovedTogether))
            Array.ForEach(ids, Add);
        _window.Dropped = Drop;
        directory.Join(this);
    }

    public IdDirectory Directory { get; }

    public PartitionId Partition { get; }

    /// <summary>The lease that keeps other processes from owning the partition: that of the book, if it has one owner.</summary>
    public ILease Lease { get; }

    /// <summary>Set it before the ids of new runs leave the window.</summary>
    public CommandRuns Runs
    {
        get => _runs;
        set => Directory.Include(_runs = value);
    }

    public bool MayHaveInRuns(in IdQuery query) => query.Asker != Partition && _runs.MayContain(query.Id, query.CausedAt);

    /// <summary>Adds an id of the window that needs no reservation.</summary>
    public void Add(CommandId id)
    {
        var shard = Directory.ShardOf(id);
        using (shard.Enter())
            shard.Add(id, Partition);
    }

    /// <summary>Adds an id that is about to be recorded. The caller holds the shard's lock.</summary>
    public void Reserve(IdShard shard, CommandId id)
    {
        shard.Add(id, Partition);
        _reserved = id;
    }

    /// <summary>Notes that the reserved id has entered the window.</summary>
    public void Confirm(CommandId id) =>
        _reserved = _reserved == id ? null : throw new InvalidOperationException($"Command {id} was recorded without reserving its id.");

    /// <summary>Removes the reserved id, unless it was confirmed.</summary>
    public void EndReservation()
    {
        if (_reserved is { } id)
            Remove(id);
        _reserved = null;
    }

    /// <summary>Removes all its ids. Call it once, after the ownership has ended.</summary>
    public void Leave()
    {
        Directory.Leave(this);
        EndReservation();
        foreach (var (id, _) in _window.InOrder())
            Drop(id);
        RemoveDropped();
    }

    private CommandId Prefetched(Guid value)
    {
        var id = new CommandId(value);
        Directory.ShardOf(id).Prefetch(id);
        return id;
    }

    private void Drop(Guid id)
    {
        if (_dropped.Count == RemovedTogether)
            RemoveDropped();
        _dropped.Add(Prefetched(id));
    }

    private void RemoveDropped()
    {
        foreach (var id in _dropped)
            Remove(id);
        _dropped.Clear();
    }

    private void Remove(CommandId id)
    {
        var shard = Directory.ShardOf(id);
        using (shard.Enter())
            shard.Remove(id, Partition);
    }
}
