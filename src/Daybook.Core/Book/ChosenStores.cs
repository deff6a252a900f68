using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>The stores that a builder has chosen, opened without a book.</summary>
/// <param name="Ledgers">Its ledgers.</param>
/// <param name="Coordinator">Its records.</param>
/// <param name="Parts">What is disposed of with them.</param>
internal sealed record ChosenStores(ILedgerStore Ledgers, ICoordinator Coordinator, OwnedParts Parts) : IAsyncDisposable
{
    public static Task<ChosenStores> OpenAsync(DaybookBuilder builder, CancellationToken cancellationToken) => OpenAsync(
        () => DaybookBuilder.Chosen(builder.Ledgers, "ledgers")(cancellationToken),
        () => DaybookBuilder.Chosen(builder.Coordinator, "coordinator")(cancellationToken), cancellationToken);

    /// <summary>Opens both; when one fails, none stays open.</summary>
    public static async Task<ChosenStores> OpenAsync(
        Func<ValueTask<ILedgerStore>> ledgers, Func<ValueTask<ICoordinator>> coordinator, CancellationToken cancellationToken)
    {
        var parts = new OwnedParts();
        try
        {
            var (store, records) = (parts.Own(await ledgers().ConfigureAwait(false)), parts.Own(await coordinator().ConfigureAwait(false)));
            store = await RelocatedLedgers.OfBookAsync(store, records, cancellationToken).ConfigureAwait(false);
            return new ChosenStores(store, records, parts);
        }
        catch
        {
            await parts.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask DisposeAsync() => Parts.DisposeAsync();
}
