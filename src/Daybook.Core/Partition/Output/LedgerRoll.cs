namespace Daybook.Core.Partition;

/// <summary>
/// Takes a journal from one ledger to the next: holds new inputs back, lets everything in flight become durable, has the next ledger
/// listed, and continues. Only between entries, so offsets stay dense and no later entry is ever durable before an earlier one.
/// </summary>
internal sealed class LedgerRoll(PartitionContext context)
{
    private readonly Queue<PartitionInput> _held = [];
    private bool _isUnderWay;
    private bool _isAskedFor;

    /// <summary>What was held back.</summary>
    public IEnumerable<PartitionInput> Held => _held;

    /// <summary>Whether no record may be written now.</summary>
    public bool IsUnderWay => _isUnderWay;

    /// <summary>Begins a roll before the ledger is full; an empty one stays.</summary>
    public void Begin() => _isUnderWay |= context.Batches.LedgerBytes > 0;

    /// <summary>Keeps an input for later while a roll is under way; notifications from the ledger pass.</summary>
    public bool Holds(PartitionInput input)
    {
        if (!_isUnderWay || input is EntryDurable or LedgerChanged)
            return false;
        _held.Enqueue(input);
        return true;
    }

    /// <summary>Called at the end of each turn.</summary>
    /// <returns>True while a roll is under way, so that what is open must be written now.</returns>
    public bool Continue()
    {
        _isUnderWay |= context.Batches.LedgerBytes > context.Limits.LedgerBytes;
        if (_isUnderWay && !_isAskedFor && context.Batches.Last is null)
        {
            _isAskedFor = true;
            context.Outbox.RollLedger();
        }
        return _isUnderWay;
    }

    /// <summary>The next ledger is there.</summary>
    public void End(LedgerId ledger)
    {
        context.Batches.Roll(ledger);
        (_isUnderWay, _isAskedFor) = (false, false);
    }

    /// <summary>Takes what was held back, oldest first, unless another roll has begun.</summary>
    public bool TryTake(out PartitionInput? input)
    {
        input = null;
        return !_isUnderWay && _held.TryDequeue(out input);
    }
}
