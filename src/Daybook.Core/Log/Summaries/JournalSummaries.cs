using System.Collections.Concurrent;

namespace Daybook.Core.Log;

/// <summary>Where the readers of one feed find summaries: in the ledgers that the manifest names, and in the owner's memory. Safe for many
/// threads.</summary>
/// <param name="Journal">Has the manifest and the store.</param>
internal sealed record JournalSummaries(JournalReader Journal)
{
    /// <summary>Null in a process that does not own the journal.</summary>
    public RecentSummaries? Recent { get; init; }

    /// <summary>Reads the manifest again; null for the owner, whose manifest is always current.</summary>
    public Func<CancellationToken, ValueTask>? Refresh { get; init; }

    /// <summary>The ledgers that were found damaged or lost, for the owner to replace.</summary>
    public ConcurrentDictionary<LedgerId, DaybookException> Lost { get; } = new(concurrencyLevel: 1, capacity: 0);

    public IReadOnlyList<SummaryLedger> Stored => Journal.Manifest.Summaries ?? [];

    /// <summary>The ledger that covers an offset; null if there is none.</summary>
    public SummaryLedger? Covering(JournalOffset offset)
    {
        var stored = Stored;
        for (var i = stored.Count - 1; i >= 0 && offset < stored[i].End; i--)
        {
            if (stored[i].From <= offset)
                return stored[i];
        }
        return null;
    }

    /// <summary>Takes a failure to read a ledger.</summary>
    /// <returns>True if the ledger was merged into another meanwhile.</returns>
    public async ValueTask<bool> WasReplacedAsync(SummaryLedger ledger, DaybookException failure, CancellationToken cancellationToken)
    {
        if (failure.Code == ErrorCode.NoSuchLedger && Refresh is { } refresh)
            await refresh(cancellationToken).ConfigureAwait(false);
        if (!Stored.Contains(ledger))
            return true;
        if (DerivedLedgers.IsLoss(failure) && Lost.TryAdd(ledger.Ledger, failure) && Recent is null)
            await Journal.ReportDamageAsync(ledger.Ledger, cancellationToken).ConfigureAwait(false);
        return false;
    }
}
