namespace Daybook.Core.Log;

/// <summary>Copies the derived ledgers of an image. A damaged one is reported and left out, and the first owner of a restored book
/// rebuilds it.</summary>
/// <param name="book">The book.</param>
/// <param name="ends">Measures its journals.</param>
/// <param name="copy">Copies a ledger up to an end, and returns the offload record of the copy.</param>
/// <param name="warn">Receives a description of each ledger that is left out.</param>
internal sealed class DerivedCopies(
    StoredBook book, JournalEnds ends, Func<LedgerId, LedgerEnd, ValueTask<byte[]>> copy, Action<string>? warn)
{
    private readonly List<LedgerId> _damaged = [];

    /// <summary>The ends of the journals, with manifests that lack the damaged ledgers found so far.</summary>
    public async ValueTask<JournalEnd[]> MeasureAsync(CancellationToken cancellationToken) => Array.ConvertAll(
        await ends.MeasureAsync(cancellationToken).ConfigureAwait(false),
        end => end with { Manifest = _damaged.Aggregate(end.Manifest, (manifest, ledger) => manifest.Without(ledger) ?? manifest) });

    /// <returns>The offload record of the copy.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>: the next measurement does not have the ledger.
    /// <see cref="ErrorCode.Corrupted"/>: it is damaged, and a backup without it would be incomplete.</exception>
    public async ValueTask<byte[]> CopyAsync(PartitionId partition, LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await copy(ledger, await ends.OfAsync(ledger, null, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (DaybookException e) when (DerivedLedgers.IsLoss(e))
        {
            if (await new DerivedCheck(book).ExamineAsync(partition, ledger, cancellationToken).ConfigureAwait(false) is { } damage)
                LeaveOut(damage);
            else if (await IsNamedAsync(partition, ledger, cancellationToken).ConfigureAwait(false))
                throw; // the fault is in the backup's location
            throw new DaybookException(ErrorCode.NoSuchLedger, e.Message, e);
        }
    }

    private void LeaveOut(DerivedDamage damage)
    {
        if (!damage.CanBeDropped)
            throw new DaybookException(ErrorCode.Corrupted, $"No backup was made. {damage.Message}", damage.Failure);
        _damaged.Add(damage.Ledger);
        warn?.Invoke(damage.Message);
    }

    private async ValueTask<bool> IsNamedAsync(PartitionId partition, LedgerId ledger, CancellationToken cancellationToken) =>
        (await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false))?.Reader.Manifest.FindDerived(ledger) is not null;
}
