namespace Daybook.Core.Partition;

/// <summary>
/// How many periodic checks contended batches have taken lately. A batch counts as stalled only when it takes much longer. Otherwise, on
/// slow processors, every batch would be split and lose its queue, and the many small batches would wait longer still.
/// </summary>
internal struct UsualWait
{
    /// <summary>Bounds how late an outage is noticed after a slow period.</summary>
    private const double MostChecks = 12;

    /// <summary>What is left of it after each check.</summary>
    private const double Decay = 0.95;

    private double _checks;

    public readonly bool IsExceededBy(TransactionBatch batch) => batch.Checks > 2 * _checks;

    /// <summary>Notes a batch that got all its locks and votes. A quick one halves the wait, so an outage is soon forgotten.</summary>
    public void Add(TransactionBatch batch)
    {
        if (batch.Members.Length > 1 || batch.Queue is not null)
            _checks = Math.Max(_checks / 2, Math.Min(batch.Checks, MostChecks));
    }

    public void Check() => _checks *= Decay;
}
