namespace Daybook.Core.Log;

/// <summary>A derived ledger that cannot be read.</summary>
/// <param name="Partition">Whose it is.</param>
/// <param name="Ledger">The ledger.</param>
/// <param name="Purpose">What it is for.</param>
/// <param name="Failure">The error of the read.</param>
/// <param name="WhyNeeded">Why the journal cannot replace it; null if it can.</param>
internal sealed record DerivedDamage(
    PartitionId Partition, LedgerId Ledger, LedgerPurpose Purpose, DaybookException Failure, string? WhyNeeded)
{
    public bool CanBeDropped => WhyNeeded is null;

    /// <summary>The finding and its remedy, in the same words for every finder.</summary>
    public string Message =>
        $"Ledger {Ledger}, {Role} of partition {Partition}, is damaged or lost. {Advice} The read failed with: {Failure.Message}";

    private string Role => Purpose switch
    {
        LedgerPurpose.Heads => "a run of the stream index",
        LedgerPurpose.Commands => "a run of the command index",
        LedgerPurpose.Summaries => "with summaries",
        _ => "the recovery point",
    };

    private string Advice => CanBeDropped
        ? "It can be rebuilt from the journal, so do not restore a backup. The partition's owner does that once the damage is reported, " +
            "which needs level 0.4.0 and write access. The tool only reads a book in a folder: close that book and run " +
            "'daybook repair --book FOLDER --apply'."
        : $"It cannot be rebuilt from the journal, because {WhyNeeded}. " + (Purpose == LedgerPurpose.RecoveryPoint
            ? "If the partition has an owner, keep it running until it has written a new recovery point and 'daybook verify' no " +
                "longer shows this. Otherwise restore the book from a backup."
            : "Restore the book from a backup.");
}
