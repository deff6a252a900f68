using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Which request or transaction holds which stream, and which wait for it (<see cref="LockQueue{TWaiter}"/>). It calls nobody back:
/// after a release, <see cref="TryNext"/> returns the waiters whose turn has come.
/// </summary>
internal sealed class LockTable(PartitionId partition, StateCache cache)
{
    /// <summary>A shorter queue is not searched for waiters that have given up.</summary>
    private const int LeastSwept = 256;

    private readonly Queue<LockGrant> _refused = [];
    private readonly Queue<StreamHead> _released = [];
    private readonly List<StreamLock> _locks = []; // by number, in use or not
    private readonly Stack<StreamLock> _unused = [];

    /// <summary>All that hold a stream or wait for one.</summary>
    public IEnumerable<LockHolder> Holders => cache.Hot.Select(LockOf).OfType<StreamLock>()
        .SelectMany(held => held.Waiting.All.Prepend(held.Holder)).Where(holder => !holder.IsNobody);

    /// <summary>How many wait for a stream.</summary>
    public int Waiting { get; private set; }

    /// <summary>The streams that others wait for, with what holds them and how many wait.</summary>
    public IEnumerable<(StreamHead Head, LockHolder Holder, int Waiting)> Waits =>
        from head in cache.Hot let held = LockOf(head) where held is { Waiting.Count: > 0 } select (head, held.Holder, held.Waiting.Count);

    /// <summary>Who holds a stream.</summary>
    public LockHolder HolderOf(StreamHead head) => LockOf(head)?.Holder ?? default;

    /// <summary>Takes a stream, or waits for it.</summary>
    /// <param name="head">The stream.</param>
    /// <param name="holder">A request, or the branch of a transaction.</param>
    /// <param name="kind">Decides its place among the waiters.</param>
    /// <returns>True when it is taken; else <see cref="TryNext"/> will name the holder, with the stream or with the reason why it cannot
    /// have it.</returns>
    public bool TryTake(StreamHead head, LockHolder holder, WaiterKind kind = WaiterKind.Request)
    {
        if (LockOf(head) is not { } held)
        {
            held = _unused.TryPop(out var unused) ? unused : NewLock();
            held.Holder = holder;
            cache.Warm(head).Lock = held.Number;
            return true;
        }
        if (held.Suspended is { } why)
        {
            _refused.Enqueue(new LockGrant(holder, head, why));
            return false;
        }
        held.Waiting.Enqueue(holder, kind);
        Waiting++;
        if (held.Waiting.Count >= held.SweepAt)
            Sweep(head, held);
        return false;
    }

    /// <summary>Releases a stream, if the holder has it.</summary>
    public void Release(StreamHead head, LockHolder holder)
    {
        if (LockOf(head) is not { } held || !held.Holder.Is(holder))
            return;
        (held.Holder, held.Suspended) = (default, null);
        if (head.Hot!.IsOutdated)
            head.Hot.Unload();
        if (held.Waiting.Count > 0)
            _released.Enqueue(head);
        else
            Remove(head, held);
    }

    /// <summary>Transfers the lock.</summary>
    public void Transfer(StreamHead head, LockHolder holder)
    {
        if (LockOf(head) is { } held)
            held.Holder = holder;
    }

    /// <summary>Fails all present and future waiters, because nobody knows when the holder will release the stream.</summary>
    public void Suspend(StreamHead head, DaybookException why)
    {
        if (LockOf(head) is not { } held)
            return;
        held.Suspended = why;
        Waiting -= held.Waiting.Count;
        while (held.Waiting.TryDequeue(out var waiter))
            _refused.Enqueue(new LockGrant(waiter, head, why));
    }

    /// <summary>The holder of a suspended stream will release it in time: others may wait for it again.</summary>
    public void Resume(StreamHead head)
    {
        if (LockOf(head) is { } held)
            held.Suspended = null;
    }

    /// <summary>The next one whose wait is over.</summary>
    public bool TryNext(out LockGrant grant)
    {
        if (_refused.TryDequeue(out grant))
            return true;
        while (_released.TryDequeue(out var head))
        {
            if (LockOf(head) is not { Holder.IsNobody: true } held)
                continue;
            if (held.Waiting.TryDequeue(out held.Holder))
            {
                Waiting--;
                grant = new LockGrant(held.Holder, head, null);
                return true;
            }
            Remove(head, held);
        }
        return false;
    }

    /// <summary>No admission limit counts those that have given up, so they would pile up behind a transaction that is in doubt.</summary>
    private void Sweep(StreamHead head, StreamLock held)
    {
        held.Waiting.RemoveAll(waiter =>
        {
            if (!waiter.HasGivenUp)
                return false;
            Waiting--;
            _refused.Enqueue(new LockGrant(waiter, head, PartitionErrors.WaitedTooLong(partition)));
            return true;
        });
        held.SweepAt = Math.Max(LeastSwept, 2 * held.Waiting.Count);
    }

    private StreamLock NewLock()
    {
        _locks.Add(new StreamLock(_locks.Count + 1));
        return _locks[^1];
    }

    private void Remove(StreamHead head, StreamLock held)
    {
        (head.Hot!.Lock, held.SweepAt) = (0, LeastSwept);
        _unused.Push(held);
    }

    private StreamLock? LockOf(StreamHead head) => head.Hot is { IsLocked: true } hot ? _locks[hot.Lock - 1] : null;

    private sealed class StreamLock(int number)
    {
        public readonly int Number = number;
        public readonly LockQueue<LockHolder> Waiting = new();
        public LockHolder Holder;
        public DaybookException? Suspended;
        public int SweepAt = LeastSwept;
    }
}
