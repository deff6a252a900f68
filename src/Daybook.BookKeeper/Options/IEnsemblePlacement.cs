namespace Daybook.BookKeeper;

/// <summary>
/// A policy that chooses the bookies of a ledger. Implementations must be thread-safe. The default chooses at random, and
/// <c>RackAwarePlacement</c> spreads copies across racks.
/// </summary>
public interface IEnsemblePlacement
{
    /// <summary>Chooses the ordered list of bookies (storage servers) that will store a new ledger.</summary>
    /// <param name="request">The ensemble size and the candidate bookies.</param>
    /// <returns><see cref="PlacementRequest.Count"/> distinct bookies. Return fewer, or none, if there are not enough.</returns>
    IReadOnlyList<BookieId> ChooseEnsemble(PlacementRequest request);

    /// <summary>Chooses a bookie (storage server) to replace one of those that store a ledger.</summary>
    /// <param name="request">The candidate bookies, which exclude the members of <see cref="PlacementRequest.Ensemble"/>.</param>
    /// <param name="position">The position that is replaced.</param>
    /// <returns>The replacement, or null if no bookie is suitable.</returns>
    BookieId? ChooseReplacement(PlacementRequest request, int position);
}

/// <summary>
/// The input to an <see cref="IEnsemblePlacement"/> policy: how many bookies (storage servers) a ledger needs, and which ones are
/// available.
/// </summary>
/// <param name="Count">The number of bookies (storage servers) that the ledger is spread across.</param>
/// <param name="WriteQuorum">The number of bookies (storage servers) that each entry is written to.</param>
/// <param name="AckQuorum">The number of bookies (storage servers) that must store an entry before the write succeeds.</param>
/// <param name="Candidates">
/// The bookies (storage servers) to choose from: those that accept writes and have not failed recently, sorted by id (ordinal).
/// </param>
/// <param name="Ensemble">
/// When a bookie (storage server) is being replaced, the ordered list of bookies that now store the ledger. Empty for a new ledger.
/// </param>
public sealed record PlacementRequest(int Count, int WriteQuorum, int AckQuorum, IReadOnlyList<BookieId> Candidates,
    IReadOnlyList<BookieId> Ensemble);
