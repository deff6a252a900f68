namespace Daybook.Core.Log;

/// <summary>Rewrites a closed ledger if an editor changes any of its records.</summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="editor">Changes records.</param>
/// <param name="pace">Leaves time to others.</param>
internal sealed class LedgerEdit(Journal journal, IRecordEditor editor, Func<CancellationToken, ValueTask> pace)
{
    private const int EntriesAtOnce = 256;

    /// <param name="link">The ledger.</param>
    /// <param name="end">The offset after its last record.</param>
    /// <param name="cancellationToken">Stops before the new ledger counts.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: there is a later owner.
    /// <see cref="ErrorCode.Truncated"/>: the ledger was truncated or rewritten meanwhile.</exception>
    public async ValueTask RunAsync(JournalLedger link, JournalOffset end, CancellationToken cancellationToken)
    {
        if (await FindFirstAsync(link, end, cancellationToken).ConfigureAwait(false) is not { } first)
            return;
        var rewrite = new LedgerRewrite(journal, expired: null, pace)
        {
            Edit = async entry => entry.Entry < first.Entry ? entry : entry.Entry == first.Entry ? first
                : await EditAsync(entry, cancellationToken).ConfigureAwait(false) ?? entry,
        };
        await rewrite.RunAsync(link, end, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<JournalEntry?> FindFirstAsync(JournalLedger link, JournalOffset end, CancellationToken cancellationToken)
    {
        await foreach (var entry in journal.ReadAsync(link.First, end, cancellationToken).ConfigureAwait(false))
        {
            if (await EditAsync(entry, cancellationToken).ConfigureAwait(false) is { } edited)
                return edited;
            if (entry.Entry % EntriesAtOnce == EntriesAtOnce - 1)
                await pace(cancellationToken).ConfigureAwait(false);
        }
        return null;
    }

    private async ValueTask<JournalEntry?> EditAsync(JournalEntry entry, CancellationToken cancellationToken)
    {
        await editor.PrepareAsync(entry, cancellationToken).ConfigureAwait(false);
        return EntryEdit.Apply(entry, editor);
    }
}
