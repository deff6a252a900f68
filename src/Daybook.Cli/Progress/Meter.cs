using Daybook.Core.Log;
using Daybook.Ledgers;

namespace Daybook.Cli.Progress;

/// <summary>Counts how far a long command is, from any thread.</summary>
internal sealed class Meter
{
    private long _done;

    public long Done => Volatile.Read(ref _done);

    public void Add() => Interlocked.Increment(ref _done);

    /// <summary>How many entries ledgers have.</summary>
    /// <param name="ledgers">Where they are.</param>
    /// <param name="without">Those that do not count; null for none.</param>
    /// <param name="cancellationToken">Stops counting.</param>
    public static async Task<long> EntriesOfAsync(ILedgerStore ledgers, IReadOnlySet<LedgerId>? without,
        CancellationToken cancellationToken) =>
        (await FoundLedger.AllAsync(ledgers, cancellationToken).ConfigureAwait(false)).Where(ledger => without?.Contains(ledger.Id) != true)
            .Sum(ledger => ledger.Last.Value + 1);
}
