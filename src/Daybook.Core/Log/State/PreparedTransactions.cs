namespace Daybook.Core.Log;

/// <summary>A partition's prepared transactions. Those that share a stream must be committed in the order in which they were
/// prepared, so it keeps that order.</summary>
internal sealed class PreparedTransactions
{
    private readonly Dictionary<TransactionId, (long Order, PreparedTransaction Transaction)> _all = [];
    private long _added;

    public int Count => _all.Count;

    /// <summary>The ids, oldest first.</summary>
    public IEnumerable<TransactionId> Keys => Values.Select(prepared => prepared.Id);

    /// <summary>A copy of the transactions, oldest first.</summary>
    public PreparedTransaction[] Values => [.. _all.Values.OrderBy(each => each.Order).Select(each => each.Transaction)];

    /// <summary>Adds the newest. A replay may add one again that its recovery point had, and then adds all later ones again too.</summary>
    public void Add(TransactionId id, in PreparedTransaction prepared) => _all[id] = (++_added, prepared);

    public bool TryGetValue(TransactionId id, out PreparedTransaction prepared)
    {
        var isFound = _all.TryGetValue(id, out var found);
        prepared = found.Transaction;
        return isFound;
    }

    public bool Remove(TransactionId id, out PreparedTransaction prepared)
    {
        var isFound = _all.Remove(id, out var found);
        prepared = found.Transaction;
        return isFound;
    }
}
