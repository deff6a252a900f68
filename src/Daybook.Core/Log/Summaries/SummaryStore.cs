using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Changes the stored summaries of an owner's journal, one change at a time, through <see cref="SideLedgers"/>.</summary>
internal sealed class SummaryStore(Journal journal, JournalSummaries summaries, SummaryLimits limits, Scheduler scheduler)
{
    private readonly AsyncLock _changing = new(scheduler);

    public SummaryLayout Layout => new(summaries.Stored, journal.Manifest.Start);

    /// <summary>Whether a ledger is damaged, or covers only records that are gone.</summary>
    public bool HasUseless => summaries.Stored.Any(IsUseless);

    /// <summary>Stores the summaries of consecutive, durable entries.</summary>
    /// <param name="ranges">The summaries.</param>
    /// <param name="isHurried">Avoids merging.</param>
    /// <param name="cancellationToken">Stops it before the manifest is changed.</param>
    /// <returns>False if they cannot be added now.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: there is a later owner.</exception>
    public async ValueTask<bool> AddAsync(List<RangeSummary> ranges, bool isHurried, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await DropUselessAsync().ConfigureAwait(false);
        var layout = Layout;
        if (ranges.FindAll(range => range.End > layout.Start) is not [var first, ..] kept)
            return true;
        if (layout.MergedWith(first.From, kept[^1].End, isHurried) is not { } merged)
            return false;
        SummaryLedger? written = null;
        await journal.Side.ReplaceAsync(
            journal.Side.Origin(LedgerPurpose.Summaries), FillAsync,
            (manifest, _) => manifest with { Summaries = SummaryLedger.ListOf([.. layout.Ledgers.Except(merged), written!]) },
            cancellationToken).ConfigureAwait(false);
        return true;

        async ValueTask FillAsync(ILedgerWriter ledger)
        {
            var writer = new SummaryWriter(ledger, journal.Epoch, limits.BlockRanges);
            foreach (var earlier in merged.Where(each => each.From < first.From))
                await CopyAsync(earlier, layout.Start, writer, cancellationToken).ConfigureAwait(false);
            await writer.AddAsync(kept, cancellationToken).ConfigureAwait(false);
            foreach (var later in merged.Where(each => each.From > first.From))
                await CopyAsync(later, layout.Start, writer, cancellationToken).ConfigureAwait(false);
            await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
            written = writer.Written;
        }
    }

    /// <summary>Deletes the useless ledgers. A damaged one leaves a gap.</summary>
    public async ValueTask PruneAsync(CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await DropUselessAsync().ConfigureAwait(false);
    }

    private bool IsUseless(SummaryLedger ledger) =>
        ledger.RecordsFrom(journal.Manifest.Start) == 0 || summaries.Lost.ContainsKey(ledger.Ledger);

    private ValueTask DropUselessAsync() => !HasUseless ? default : journal.Side.CommitAsync(null, (manifest, _) =>
        new(manifest with { Summaries = SummaryLedger.ListOf(manifest.Summaries!.Where(each => !IsUseless(each))) }));

    private async ValueTask CopyAsync(SummaryLedger ledger, JournalOffset start, SummaryWriter writer, CancellationToken cancellationToken)
    {
        SummaryReader? reader = null;
        for (var next = ledger.From > start ? ledger.From : start; next < ledger.End; next = writer.Written!.End)
        {
            List<RangeSummary> ranges;
            try
            {
                reader ??= await SummaryReader.OpenAsync(journal.Reader.Store, ledger, cancellationToken).ConfigureAwait(false);
                ranges = await reader.ReadAsync(next, withTenants: true, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (DerivedLedgers.IsLoss(e))
            {
                summaries.Lost.TryAdd(ledger.Ledger, e);
                throw;
            }
            await writer.AddAsync(ranges.Where(range => range.End > next), cancellationToken).ConfigureAwait(false);
            await scheduler.YieldAsync().ConfigureAwait(false);
        }
    }
}
