namespace Daybook.BookKeeper;

/// <summary>The result of <see cref="BookKeeperClient.RepairAsync"/>.</summary>
/// <param name="Ledgers">How many ledgers got copies.</param>
/// <param name="Entries">How many copies of entries were written.</param>
/// <param name="LeftOpen">Ledgers that must be closed before they can be completed; see
/// <see cref="ReplicationOptions.RecoverOpenLedgers"/>.</param>
/// <param name="Failures">The copies that are still missing, such as those of a bookie that does not answer.</param>
public sealed record RepairReport(int Ledgers, long Entries, IReadOnlyList<LedgerId> LeftOpen, IReadOnlyList<ReplicationFailure> Failures)
{
    /// <summary>True when no copy is missing any more.</summary>
    public bool IsComplete => LeftOpen is { Count: 0 } && Failures is { Count: 0 };
}
