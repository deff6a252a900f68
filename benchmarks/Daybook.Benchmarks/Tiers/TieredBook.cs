using Daybook.Benchmarks.Scenarios;
using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Tiers;

/// <summary>An embedded book with tiers.</summary>
internal sealed record TieredBook(Book Book, TieredLedgerStore Tiers) : IAsyncDisposable
{
    private const int LedgerBytes = 64 << 20;

    /// <param name="folder">Where everything is.</param>
    /// <param name="partitions">How many partitions the book has.</param>
    /// <param name="under">The under-store; null for a folder in <paramref name="folder"/>.</param>
    /// <param name="moves">Whether ledgers leave their own store, as soon as they may.</param>
    /// <param name="choose">Chooses tiers beside the under-store.</param>
    public static async Task<TieredBook> OpenAsync(
        string folder, int partitions, IUnderStore? under = null, bool moves = true, Action<Daybook.Tiering.Tiers>? choose = null)
    {
        TieredLedgerStore? tiers = null;
        var builder = new DaybookBuilder().UseEmbedded(Path.Combine(folder, "book")).UseAccounts()
            .Configure(options => (options.Partitions, options.LedgerBytes) = (partitions, LedgerBytes))
            .WithTiers(t =>
            {
                t.Offload(under ?? Under.Folder(Path.Combine(folder, "under")), after: moves ? TimeSpan.Zero : null);
                choose?.Invoke(t);
            });
        var open = builder.Setup.Tiers!;
        builder.Setup.UseTiers((ledgers, coordinator, peers, scheduler, time, logging) =>
            tiers = (TieredLedgerStore)open(ledgers, coordinator, peers, scheduler, time, logging));
        return new TieredBook(await builder.OpenAsync(), tiers!);
    }

    public ValueTask DisposeAsync() => Book.DisposeAsync();
}
