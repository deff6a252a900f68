namespace Daybook.Ledgers;

/// <summary>
/// An optional interface for an <see cref="ILedgerStore"/> that replicates entries. It reports which machines hold the copies.
/// </summary>
public interface IReplicatedLedgers
{
    /// <summary>Returns which machines store each range of a ledger's entries. The list is empty if the ledger does not exist.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Its fragments, in order; none when the store has no such ledger.</returns>
    /// <exception cref="DaybookException">The metadata of the ledger cannot be read.</exception>
    ValueTask<IReadOnlyList<ReplicatedFragment>> LocateAsync(LedgerId ledger, CancellationToken cancellationToken = default);
}

/// <summary>A range of ledger entries whose copies are on the same machines.</summary>
/// <remarks>The fragment has too few copies until the missing machines are back, or others have copied it.</remarks>
/// <param name="First">The id of the first entry in this range of the ledger. The range ends where the next one begins.</param>
/// <param name="Ensemble">The addresses of the machines that store this range of ledger entries.</param>
/// <param name="Gone">The machines that store this range of ledger entries but are currently down.</param>
public sealed record ReplicatedFragment(EntryId First, IReadOnlyList<string> Ensemble, IReadOnlyList<string> Gone);
