using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Makes another store have the same ledgers while they are written.</summary>
/// <param name="from">The store that is written. It lists a ledger as soon as it gives its id away.</param>
/// <param name="to">The other store.</param>
internal sealed class LedgerMirror(ILedgerStore from, IncomingLedgers to) : IAsyncDisposable
{
    private readonly Dictionary<LedgerId, LedgerCopier> _ledgers = [];

    /// <summary>Copies what has come since the last time, and deletes what is gone.</summary>
    /// <param name="isLast">Nothing is written any more: closes the ledgers whose writers have left them open.</param>
    /// <param name="cancellationToken">Stops between two entries.</param>
    /// <returns>How many bytes were copied.</returns>
    public async ValueTask<long> CatchUpAsync(bool isLast, CancellationToken cancellationToken)
    {
        var (copied, listed) = (0L,
            await from.ListAsync(cancellationToken).ToHashSetAsync(cancellationToken: cancellationToken).ConfigureAwait(false));
        foreach (var gone in _ledgers.Keys.Where(ledger => !listed.Contains(ledger)).ToArray())
            await DeleteAsync(gone, cancellationToken).ConfigureAwait(false);
        foreach (var ledger in listed.OrderBy(ledger => ledger.Value))
        {
            try
            {
                var reader = isLast
                    ? await from.RecoverAsync(ledger, cancellationToken).ConfigureAwait(false)
                    : await from.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
                if (!_ledgers.TryGetValue(ledger, out var mirrored))
                    _ledgers[ledger] = mirrored =
                        new(await to.CreateAsync(ledger, reader.Metadata, cancellationToken).ConfigureAwait(false));
                copied += await mirrored.CatchUpAsync(reader, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                continue; // it was deleted meanwhile, and is not listed next time
            }
        }
        return copied;
    }

    /// <summary>Whether a ledger was copied.</summary>
    public bool Has(LedgerId ledger) => _ledgers.ContainsKey(ledger);

    public async ValueTask DisposeAsync()
    {
        foreach (var ledger in _ledgers.Values)
            await ledger.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (_ledgers.Remove(ledger, out var gone))
            await gone.DisposeAsync().ConfigureAwait(false);
        await to.DeleteAsync(ledger, cancellationToken).ConfigureAwait(false);
    }
}
