using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The streams of one batch in one partition, and how far they are locked; <see cref="BranchLocks"/> moves it on.</summary>
internal abstract class Branch
{
    /// <summary>The id of the batch, which is that of its first transaction.</summary>
    public TransactionId Id { get; private set; }

    /// <summary>The first partition, in the order of locks, in which the transaction is known to have streams.</summary>
    public abstract PartitionId FirstPartition { get; }

    /// <summary>The partition whose response it waits for.</summary>
    public abstract PartitionId Awaited { get; }

    /// <summary>When to ask that partition again.</summary>
    public ResendBackoff Resends;

    /// <summary>Sorted by name.</summary>
    public ReadOnlyMemory<Target> Targets { get; private set; }

    /// <summary>The streams, in the order of the targets; null from <see cref="Taken"/> on.</summary>
    public StreamHead[] Heads { get; private set; } = [];

    /// <summary>How many streams it holds.</summary>
    public int Taken { get; set; }

    /// <summary>How many states are still being loaded.</summary>
    public int Loading { get; set; }

    /// <summary>True once it has given its streams back. One that it still waits for is given back when it comes.</summary>
    public bool IsReleased { get; set; }

    /// <summary>Why a stream cannot be had or a state cannot be loaded; null otherwise.</summary>
    public DaybookException? Error { get; set; }

    /// <summary>It holds these streams now.</summary>
    public void Widen(ReadOnlyMemory<Target> targets, StreamHead[] heads) => (Targets, Heads, Taken) = (targets, heads, heads.Length);

    /// <summary>Forgets its transaction, but keeps its arrays for the next (<see cref="BranchPool{TBranch}"/>).</summary>
    public virtual void Clear()
    {
        Array.Clear(Heads);
        (Id, Targets, Taken, Loading, IsReleased, Error, Resends) = (default, default, 0, 0, false, null, default);
    }

    /// <summary>What a decision does to some of the streams.</summary>
    /// <param name="writes">By name.</param>
    public LockedWrites Locked(StreamWrite[] writes) => new(Heads, writes);

    /// <summary>What the streams are, in the order of the targets.</summary>
    public StreamState[] States()
    {
        var states = new StreamState[Heads.Length];
        for (var i = 0; i < states.Length; i++)
            states[i] = StateOf(i);
        return states;
    }

    /// <summary>Makes a new or cleared branch that of a transaction.</summary>
    protected void Begin(TransactionId id, ReadOnlyMemory<Target> targets) =>
        (Id, Targets, Heads) = (id, targets, Heads.Length == targets.Length ? Heads : new StreamHead[targets.Length]);

    /// <summary>What the stream of one of the targets is.</summary>
    protected StreamState StateOf(int target)
    {
        StateCache.TryGet(Heads[target], Targets.Span[target].Model, out var state);
        return new StreamState(state, Heads[target].Version);
    }

    /// <summary>The entry after which a transaction may rest on these streams.</summary>
    public long SafeAfter()
    {
        long batch = 0;
        foreach (var head in Heads)
            batch = Math.Max(batch, head.Hot!.SafeAfter);
        return batch;
    }
}
