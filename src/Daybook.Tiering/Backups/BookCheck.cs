using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Backups;

/// <summary>Reads all of a book, wherever it is, and compares the checksums.</summary>
/// <param name="ledgers">The book's own ledger store.</param>
/// <param name="coordinator">Its records.</param>
/// <param name="under">Its under-store; null for none.</param>
internal sealed class BookCheck(ILedgerStore ledgers, ICoordinator coordinator, IUnderStore? under)
{
    /// <summary>Reads the offloaded ledgers too; null if the book has no tiers.</summary>
    public ILedgerStore? Tiers { get; init; }

    /// <returns>A sentence for each ledger that is damaged, and what to do about it.</returns>
    public async ValueTask<IReadOnlyList<string>> RunAsync(CancellationToken cancellationToken)
    {
        var book = new StoredBook(Tiers ?? ledgers, coordinator);
        var derived = await JournalCheck.VerifyDerivedAsync(book, cancellationToken).ConfigureAwait(false);
        var found = derived.Values.ToList();
        await foreach (var ledger in ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await DamageOfAsync(ledger, () => JournalCheck.VerifyLedgerAsync(ledgers, ledger, cancellationToken)).ConfigureAwait(false)
                is { } damage && !derived.ContainsKey(ledger))
                found.Add($"{damage} Restore the book from a backup.");
        }
        if (under is null)
            return found;
        var (copies, objects) = (new LedgerCopies(coordinator), new CopiedObjects(under));
        await foreach (var ledger in copies.ListAsync(CopyState.Complete, cancellationToken).ConfigureAwait(false))
        {
            if (!derived.ContainsKey(ledger) && await copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false) is { } copy
                && await DamageOfAsync(ledger, () => VerifyCopyAsync(ledger, copy)).ConfigureAwait(false) is { } damage)
                found.Add($"{damage} If the ledger is still in its original store, it is copied again before it is deleted there.");
        }
        return found;

        async ValueTask VerifyCopyAsync(LedgerId ledger, LedgerCopy copy)
        {
            try
            {
                await objects.VerifyAsync(copy, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchObject)
            {
                // A running book may have deleted or replaced the copy since its record was read.
                if ((await copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false))?.Objects == copy.Objects)
                    throw;
            }
        }
    }

    private static async ValueTask<string?> DamageOfAsync(LedgerId ledger, Func<ValueTask> read)
    {
        try
        {
            await read().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            // A running book has deleted it since it was listed.
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchObject)
        {
            return $"Ledger {ledger}: {e.Message}";
        }
        return null;
    }
}
