using Daybook.Ledgers;

namespace Daybook.Cli.Progress;

/// <summary>Measures how much a long command has to do.</summary>
internal static class Meter
{
    /// <summary>How many entries ledgers have.</summary>
    /// <param name="ledgers">Where they are.</param>
    /// <param name="without">Those that do not count; null for none.</param>
    /// <param name="cancellationToken">Stops counting.</param>
    public static async Task<long> EntriesOfAsync(ILedgerStore ledgers, IReadOnlySet<LedgerId>? without,
        CancellationToken cancellationToken)
    {
        var entries = 0L;
        await foreach (var id in ledgers.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (without?.Contains(id) != true && await ledgers.TryOpenAsync(id, cancellationToken).ConfigureAwait(false) is { } ledger)
                entries += ledger.LastAddConfirmed.Value + 1;
        }
        return entries;
    }
}
