using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Partition;

/// <summary>What waits for a stream.</summary>
internal enum WaiterKind
{
    /// <summary>A request for this stream alone. It usually gives the stream back in the same step.</summary>
    Request,

    /// <summary>A transaction that is not known to hold another stream.</summary>
    TransactionHoldingNothing,

    /// <summary>A transaction that keeps other streams locked while it waits.</summary>
    TransactionHoldingOthers,
}

/// <summary>
/// The waiters for one stream, first come, first served. Only a transaction that holds other streams overtakes, and only transactions that
/// hold none: its wait also delays all that wait for its other streams (Tian et al., Contention-Aware Lock Scheduling for Transactional
/// Databases, VLDB 2018). A request behind such a transaction stays behind it.
/// </summary>
internal sealed class LockQueue<TWaiter>
{
    /// <summary>How many transactions may overtake one waiter. In a simulation of transfers, more did not raise the throughput.</summary>
    public const int MostOvertaking = 8;

    private readonly Queue<TWaiter> _holdingOthers = [];
    private readonly Queue<(TWaiter Waiter, long Due)> _rest = []; // due when _served has reached it
    private long _served;

    public int Count => _holdingOthers.Count + _rest.Count;

    /// <summary>All waiters, in no particular order.</summary>
    public IEnumerable<TWaiter> All => _holdingOthers.Concat(_rest.Select(static waiting => waiting.Waiter));

    public void Enqueue(TWaiter waiter, WaiterKind kind)
    {
        if (kind == WaiterKind.TransactionHoldingOthers)
            _holdingOthers.Enqueue(waiter);
        else
            _rest.Enqueue((waiter, _served + _holdingOthers.Count + (kind == WaiterKind.Request ? 0 : MostOvertaking)));
    }

    /// <summary>Removes waiters, as if they had been served. The others keep their order.</summary>
    /// <param name="leaves">Is called once for each waiter.</param>
    public void RemoveAll(Func<TWaiter, bool> leaves)
    {
        for (var left = _holdingOthers.Count; left > 0; left--)
        {
            var waiter = _holdingOthers.Dequeue();
            if (leaves(waiter))
                _served++;
            else
                _holdingOthers.Enqueue(waiter);
        }
        for (var left = _rest.Count; left > 0; left--)
        {
            if (_rest.Dequeue() is var waiting && !leaves(waiting.Waiter))
                _rest.Enqueue(waiting);
        }
    }

    /// <summary>Takes the waiter whose turn is next.</summary>
    public bool TryDequeue([MaybeNullWhen(false)] out TWaiter waiter)
    {
        if (_rest.TryPeek(out var first) && (first.Due <= _served || _holdingOthers.Count == 0))
        {
            waiter = _rest.Dequeue().Waiter;
            return true;
        }
        _served++;
        return _holdingOthers.TryDequeue(out waiter);
    }
}
