namespace Daybook.Ledgers;

internal static class LedgerStoreExtensions
{
    /// <summary>Opens a ledger for reading; returns null if it does not exist.</summary>
    public static async ValueTask<ILedgerReader?> TryOpenAsync(
        this ILedgerStore store, LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            return await store.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            return null;
        }
    }
}
