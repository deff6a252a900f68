using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Deciding;

/// <summary>
/// The waiters for one stream. A transaction that holds other streams goes before waiters that hold none, because its wait also delays all
/// that wait for those streams (Tian et al., Contention-Aware Lock Scheduling for Transactional Databases, VLDB 2018). Waiters of the same
/// kind keep their order, and neither kind starves.
/// </summary>
internal sealed class LockQueue
{
    /// <summary>How many may overtake the first waiter that holds nothing. More did not raise the throughput.</summary>
    public const int MostOvertaking = 8;

    private readonly Queue<object> _holdingOthers = [];
    private readonly Queue<object> _holdingNothing = [];
    private int _overtaking;

    public int Count => _holdingOthers.Count + _holdingNothing.Count;

    /// <summary>All waiters, in no particular order.</summary>
    public IEnumerable<object> All => _holdingOthers.Concat(_holdingNothing);

    public void Enqueue(object waiter, bool holdsOthers) => (holdsOthers ? _holdingOthers : _holdingNothing).Enqueue(waiter);

    /// <summary>Takes the waiter whose turn is next.</summary>
    public bool TryDequeue([NotNullWhen(true)] out object? waiter)
    {
        if (_overtaking < MostOvertaking && _holdingOthers.TryDequeue(out waiter))
        {
            _overtaking += Math.Min(1, _holdingNothing.Count);
            return true;
        }
        _overtaking = 0;
        return _holdingNothing.TryDequeue(out waiter);
    }
}
