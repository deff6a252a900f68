namespace Daybook.Core.Log;

/// <summary>The transactions that a ledger prepares and does not resolve. Readers get their events only after its end.</summary>
internal sealed class LateCommits
{
    private readonly HashSet<TransactionId> _open = [];

    /// <summary>The offset that a reader must reach to lose nothing when a journal is cut.</summary>
    public static async ValueTask<JournalOffset> EndOfCutAsync(
        JournalReader journal, JournalOffset cut, JournalOffset head, CancellationToken cancellationToken)
    {
        var late = new LateCommits();
        var start = journal.Manifest.Start;
        await foreach (var (_, _, (id, step)) in CutRecord.ReadAsync(journal, start, cut, cancellationToken).ConfigureAwait(false))
            late.Add(id, step);
        return await late.EndAsync(journal, cut, head, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes the next record of the ledger.</summary>
    public void Add(in JournalRecord record) => Add(record.Transaction, record.Step);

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

    private void Add(TransactionId transaction, TransactionStep step)
    {
        if (step == TransactionStep.Prepared)
            _open.Add(transaction);
        else if (step is TransactionStep.Committed or TransactionStep.Aborted)
            _open.Remove(transaction);
    }
}
