using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Which request or transaction holds which stream, and which wait for it (<see cref="LockQueue"/>). It grants nothing by itself: a holder
/// that gives a stream back asks <see cref="TryNext"/> for those whose turn has come.
/// </summary>
internal sealed class LockTable(StateCache cache)
{
    private readonly Queue<LockGrant> _refused = [];
    private readonly Queue<StreamHead> _released = [];
    private readonly Stack<StreamLock> _unused = [];

    /// <summary>All that hold a stream or wait for one.</summary>
    public IEnumerable<object> Holders => cache.Hot.Select(LockOf).OfType<StreamLock>()
        .SelectMany(held => held.Holder is { } holder ? held.Waiting.All.Prepend(holder) : held.Waiting.All);

    /// <summary>How many wait for a stream.</summary>
    public int Waiting { get; private set; }

    /// <summary>The streams that others wait for, with what holds them and how many wait.</summary>
    public IEnumerable<(StreamHead Head, object? Holder, int Waiting)> Waits =>
        from head in cache.Hot let held = LockOf(head) where held is { Waiting.Count: > 0 } select (head, held.Holder, held.Waiting.Count);

    /// <summary>What holds a stream; null when nothing does.</summary>
    public static object? HolderOf(StreamHead head) => LockOf(head)?.Holder;

    /// <summary>Takes a stream, or waits for it.</summary>
    /// <param name="head">The stream.</param>
    /// <param name="holder">A request, or the branch of a transaction.</param>
    /// <param name="kind">Decides its place among the waiters.</param>
    /// <returns>True when it is taken; else <see cref="TryNext"/> will name the holder, with the stream or with the reason why it cannot
    /// have it.</returns>
    public bool TryTake(StreamHead head, object holder, WaiterKind kind = WaiterKind.Request)
    {
        if (LockOf(head) is not { } held)
        {
            held = _unused.TryPop(out var unused) ? unused : new StreamLock();
            held.Holder = holder;
            cache.Warm(head).Lock = held;
            return true;
        }
        if (held.Suspended is { } why)
        {
            _refused.Enqueue(new LockGrant(holder, head, why));
            return false;
        }
        held.Waiting.Enqueue(holder, kind);
        Waiting++;
        return false;
    }

    /// <summary>Gives a stream back, if the holder has it.</summary>
    public void Release(StreamHead head, object holder)
    {
        if (LockOf(head) is not { } held || !ReferenceEquals(held.Holder, holder))
            return;
        (held.Holder, held.Suspended) = (null, null);
        if (head.Hot!.IsOutdated)
            head.Hot.Unload();
        if (held.Waiting.Count > 0)
            _released.Enqueue(head);
        else
            Remove(head, held);
    }

    /// <summary>Has another hold a stream in the place of its holder.</summary>
    public static void Pass(StreamHead head, object holder)
    {
        if (LockOf(head) is { } held)
            held.Holder = holder;
    }

    /// <summary>Nobody knows when the holder will give a stream back: all that wait for it, and all that come later, are refused.</summary>
    public void Suspend(StreamHead head, DaybookException why)
    {
        if (LockOf(head) is not { } held)
            return;
        held.Suspended = why;
        Waiting -= held.Waiting.Count;
        while (held.Waiting.TryDequeue(out var waiter))
            _refused.Enqueue(new LockGrant(waiter, head, why));
    }

    /// <summary>The holder of a suspended stream will give it back in time: others may wait for it again.</summary>
    public static void Resume(StreamHead head)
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
            if (LockOf(head) is not { Holder: null } held)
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

    private void Remove(StreamHead head, StreamLock held)
    {
        head.Hot!.Lock = null;
        _unused.Push(held);
    }

    private static StreamLock? LockOf(StreamHead head) => (StreamLock?)head.Hot?.Lock;

    private sealed class StreamLock
    {
        public readonly LockQueue Waiting = new();
        public object? Holder;
        public DaybookException? Suspended;
    }
}

/// <summary>The end of a wait for a stream.</summary>
/// <param name="Holder">The request, or the branch of a transaction, that waited.</param>
/// <param name="Head">The stream.</param>
/// <param name="Refusal">Why it cannot have the stream; null when it has it now.</param>
internal readonly record struct LockGrant(object Holder, StreamHead Head, DaybookException? Refusal);
