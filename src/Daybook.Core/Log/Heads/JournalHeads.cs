using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>The runs of a journal that is owned here.</summary>
internal sealed class JournalHeads(Journal journal) : IHeadStore
{
    public ILedgerStore Ledgers => journal.Reader.Store;

    public JournalManifest Manifest => journal.Manifest;

    public ValueTask<LedgerId> WriteAsync(Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken) =>
        journal.Side.WriteAsync(journal.Side.Origin(LedgerPurpose.Heads), fill, cancellationToken);

    public ValueTask CommitAsync(LedgerId written, Func<HeadIndex?, HeadIndex> change, Action changed) => journal.Side.CommitAsync(
        written, (manifest, _) => new(manifest with { Heads = change(manifest.Heads) }), changed);

    /// <inheritdoc cref="DerivedCheck.WhyNeededAsync"/>
    public async ValueTask<string?> WhyNeededAsync(PartitionId partition, LedgerId ledger, CancellationToken cancellationToken)
    {
        while (true) // a recovery point that is written meanwhile needs the run, so the replay would begin earlier
        {
            var start = Manifest.Without(ledger)?.ReplayStart;
            var why = await journal.NewCheck().WhyNeededAsync(partition, ledger, cancellationToken).ConfigureAwait(false);
            if (why is not null || Manifest.Without(ledger)?.ReplayStart == start)
                return why;
        }
    }

    /// <summary>Takes a run and all later ones out of the manifest. No flush may follow in this ownership.</summary>
    public ValueTask DropAsync(HeadRun run) => journal.Side.CommitAsync(null, (manifest, _) => new(manifest.Without(run) ?? manifest));

    /// <summary>Drops the runs that show records which the store has lost. Call it before the replay of a takeover.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: no replay can make up for them.</exception>
    public async ValueTask DropAheadAsync(PartitionId partition)
    {
        if (Manifest.Heads?.Runs.FirstOrDefault(run => run.End > journal.RecoveredNext) is not { } ahead)
            return;
        if (Manifest.Without(ahead) is null)
            throw new DaybookException(ErrorCode.Corrupted, $"The journal of partition {partition} ends at offset " +
                $"{journal.RecoveredNext}, but its stream index shows later records. Restore the book from a backup.");
        await DropAsync(ahead).ConfigureAwait(false);
    }
}
