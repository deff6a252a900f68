using Daybook.Coordination;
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

/// <summary>The runs of a journal that is owned here. Its book must have level 0.3.0, to which the first run raises the journal.</summary>
internal sealed class JournalHeads(Journal journal) : IHeadStore
{
    public ILedgerStore Ledgers => journal.Reader.Store;

    public JournalManifest Manifest => journal.Manifest;

    public ValueTask<LedgerId> WriteAsync(Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken) =>
        journal.Side.WriteAsync(journal.Side.Origin(LedgerPurpose.Heads), fill, cancellationToken);

    public ValueTask CommitAsync(LedgerId written, Func<HeadIndex?, HeadIndex> change, Action changed) => journal.Side.CommitAsync(
        written, (manifest, _) => new(manifest with { Heads = change(manifest.Heads), Level = manifest.Level ?? BookLevels.V03 }), changed);
}
