namespace Daybook.Core.Log;

/// <summary>Decides which ledgers a journal can do without. Owners, backups and the tool all ask here, so they agree.</summary>
internal static class DerivedLedgers
{
    /// <summary>Carried timers are not derived: they exist only for records that were truncated.</summary>
    public static bool IsDerived(this LedgerPurpose purpose) =>
        purpose is LedgerPurpose.Heads or LedgerPurpose.Commands or LedgerPurpose.Summaries or LedgerPurpose.RecoveryPoint;

    /// <summary>Whether a failed read means that the ledger is damaged or gone, so that a retry will not help.</summary>
    public static bool IsLoss(DaybookException failure) =>
        failure.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger or ErrorCode.NoSuchEntry or ErrorCode.NoSuchObject;

    public static IEnumerable<SideLedger> Derived(this JournalManifest manifest) =>
        manifest.SideLedgers.Where(side => side.Purpose.IsDerived());

    /// <summary>What a derived ledger is for; null if the manifest names no such ledger.</summary>
    public static LedgerPurpose? FindDerived(this JournalManifest manifest, LedgerId ledger) =>
        manifest.Derived().Where(side => side.Ledger == ledger).Select(side => (LedgerPurpose?)side.Purpose).FirstOrDefault();

    /// <summary>The manifest without a derived ledger and those that depend on it. Its next owner rebuilds them.</summary>
    /// <returns>Null if the ledger is the only copy of something.</returns>
    public static JournalManifest? Without(this JournalManifest manifest, LedgerId ledger) => manifest.FindDerived(ledger) switch
    {
        LedgerPurpose.Heads => manifest.Without(manifest.Heads!.Runs.First(run => run.Layout.Ledger == ledger)),
        LedgerPurpose.Commands => WithoutCommands(manifest, manifest.Commands!, ledger),
        LedgerPurpose.Summaries =>
            manifest with { Summaries = SummaryLedger.ListOf(manifest.Summaries!.Where(each => each.Ledger != ledger)) },
        LedgerPurpose.RecoveryPoint => manifest.Start.Value == 0 ? manifest with { RecoveryPoint = null } : null,
        _ => manifest,
    };

    /// <summary>The same for a run of heads, which may have been merged meanwhile.</summary>
    public static JournalManifest? Without(this JournalManifest manifest, HeadRun run) =>
        manifest.WithOnly(manifest.Heads?.Take(manifest.Heads.Runs.Count(other => other.Last < run.First))?.Before(manifest.HeadsEnd));

    /// <summary>Marks those of some derived ledgers as loose that the manifest does not name. They hold states and the names of streams,
    /// and a removal ends only once the loose ledgers are deleted.</summary>
    public static JournalManifest Discarding(this JournalManifest manifest, IEnumerable<LedgerId> derived) =>
        derived.Where(ledger => manifest.FindDerived(ledger) is null).Union(manifest.Loose ?? []).ToArray() is [_, ..] loose
            ? manifest with { Loose = loose }
            : manifest;

    private static JournalManifest? WithoutCommands(JournalManifest manifest, CommandIndex index, LedgerId ledger)
    {
        var run = index.Runs.First(each => each.Layout.Ledger == ledger);
        if (!run.HasOutcomes && run.End <= manifest.Start) // it points only to records that are gone
            return manifest with { Commands = index.Replace([run]) };
        return index.Runs.Any(other => other.HasOutcomes && other.End > run.From) ? null
            : manifest with { Commands = index.Before(run.From) };
    }
}
