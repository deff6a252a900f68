using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>The runs of heads of a <see cref="TargetJournal"/>, which has no stored manifest yet. The next attempt deletes all ledgers of
/// an interrupted one.</summary>
/// <param name="ledgers">Where the runs go.</param>
/// <param name="origin">The metadata of their ledgers.</param>
internal sealed class TargetHeads(ILedgerStore ledgers, LedgerOrigin origin) : IHeadStore
{
    public ILedgerStore Ledgers => ledgers;

    public JournalManifest Manifest { get; private set; } = new() { Epoch = origin.Epoch };

    public ValueTask<LedgerId> WriteAsync(Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken) =>
        TargetRuns.WriteLedgerAsync(ledgers, origin, fill, cancellationToken);

    public async ValueTask CommitAsync(LedgerId written, Func<HeadIndex?, HeadIndex> change, Action changed)
    {
        var before = Manifest;
        Manifest = before with { Heads = change(before.Heads) };
        changed();
        foreach (var replaced in before.SideLedgers.Except(Manifest.SideLedgers))
            await ledgers.DeleteAsync(replaced.Ledger, CancellationToken.None).ConfigureAwait(false);
    }
}
