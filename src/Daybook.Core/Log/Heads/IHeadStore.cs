using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Where a <see cref="HeadIndexer"/> writes.</summary>
internal interface IHeadStore
{
    ILedgerStore Ledgers { get; }

    /// <summary>The manifest that names the runs, as it is now.</summary>
    JournalManifest Manifest { get; }

    /// <summary>Creates the ledger of a run, and has it filled.</summary>
    ValueTask<LedgerId> WriteAsync(Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken);

    /// <summary>Names a new run, and deletes those that it replaces.</summary>
    /// <param name="written">Its ledger.</param>
    /// <param name="change">Adds it to the index.</param>
    /// <param name="changed">Runs between the change and the deletions.</param>
    ValueTask CommitAsync(LedgerId written, Func<HeadIndex?, HeadIndex> change, Action changed);
}
