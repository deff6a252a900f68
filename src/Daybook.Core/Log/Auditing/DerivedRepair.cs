namespace Daybook.Core.Log;

/// <summary>Takes damaged derived ledgers out of the manifests of a closed book. Their next owners delete and rebuild them.</summary>
internal sealed class DerivedRepair(StoredBook book, Action<string> report)
{
    /// <summary>Reports the damage, and with <paramref name="apply"/> drops what the journal can replace.</summary>
    /// <returns>Whether no damage is left.</returns>
    public async ValueTask<bool> RunAsync(bool apply, CancellationToken cancellationToken)
    {
        var isWhole = true;
        var found = await new DerivedCheck(book).RunAsync(cancellationToken).ConfigureAwait(false);
        foreach (var damage in found)
        {
            var isDropped = apply && damage.CanBeDropped && await TryDropAsync(damage, cancellationToken).ConfigureAwait(false);
            report(isDropped
                ? $"The damaged ledger {damage.Ledger} of partition {damage.Partition} was dropped, and is rebuilt when the book opens."
                : damage.Message);
            isWhole &= isDropped;
        }
        return isWhole;
    }

    private async ValueTask<bool> TryDropAsync(DerivedDamage damage, CancellationToken cancellationToken)
    {
        var key = BookKeys.Manifest(damage.Partition);
        if (await book.Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } record)
            return false;
        var manifest = JournalManifest.Parse(key, record.Value.Span);
        if (manifest.Without(damage.Ledger)?.Discarding(manifest.Derived().Select(side => side.Ledger)) is not { } rest)
            return false;
        await book.Coordinator.UpdateAsync(key, rest.ToBytes(), record.Version, cancellationToken).ConfigureAwait(false);
        await DamageReports.RemoveAsync(book.Coordinator, damage.Partition, damage.Ledger, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
