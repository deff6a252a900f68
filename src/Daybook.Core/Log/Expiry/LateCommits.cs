namespace Daybook.Core.Log;

/// <summary>The transactions that a ledger prepares and does not resolve. Readers get their events only after its end.</summary>
internal sealed class LateCommits
{
    private readonly HashSet<TransactionId> _open = [];

    /// <summary>Notes the next record of the ledger.</summary>
    public void Add(in JournalRecord record)
    {
        if (record.Step == TransactionStep.Prepared)
            _open.Add(record.Transaction);
        else if (record.Step is TransactionStep.Committed or TransactionStep.Aborted)
            _open.Remove(record.Transaction);
    }

    /// <summary>The offset that a reader must reach to have all committed events that the ledger stores.</summary>
    /// <param name="journal">The journal.</param>
    /// <param name="end">The offset after the ledger's last record.</param>
    /// <param name="head">The offset after the last durable record, which is returned if a transaction is still open there.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<JournalOffset> EndAsync(JournalReader journal, JournalOffset end, JournalOffset head,
        CancellationToken cancellationToken)
    {
        if (_open.Count == 0)
            return end;
        await foreach (var (offset, _, (id, step)) in CutRecord.ReadAsync(journal, end, head, cancellationToken).ConfigureAwait(false))
        {
            if (step is TransactionStep.Committed or TransactionStep.Aborted && _open.Remove(id) && _open.Count == 0)
                return offset.Plus(1);
        }
        return head;
    }
}
