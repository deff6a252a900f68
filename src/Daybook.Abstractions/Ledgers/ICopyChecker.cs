namespace Daybook.Ledgers;

/// <summary>A replicated store that can ask its bookies which copies they really have.</summary>
internal interface ICopyChecker
{
    /// <summary>Compares what the bookies of a ledger have with what they should have. A deleted ledger lacks nothing.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="readsAll">Whether to read every entry from a bookie that cannot list its entries, instead of a sample.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">The metadata of the ledger cannot be read.</exception>
    ValueTask<CopyCheck> CheckCopiesAsync(LedgerId ledger, bool readsAll, CancellationToken cancellationToken);
}

/// <summary>The result of checking one ledger.</summary>
/// <param name="Missing">What is missing, by fragment and bookie.</param>
/// <param name="IsSampled">Whether some bookie was asked for a sample only. Then more may be missing.</param>
internal sealed record CopyCheck(IReadOnlyList<MissingCopies> Missing, bool IsSampled)
{
    public static CopyCheck Complete { get; } = new([], IsSampled: false);
}

/// <summary>Copies of entries in one fragment that cannot be read where they should be.</summary>
/// <param name="First">The first entry of the fragment.</param>
/// <param name="Bookie">The bookie that should have them; null for a ledger that was created on too few bookies.</param>
/// <param name="Entries">How many entries lack this copy.</param>
/// <param name="IsUnreachable">Whether the bookie does not answer. It may still have the entries.</param>
internal sealed record MissingCopies(EntryId First, string? Bookie, long Entries, bool IsUnreachable);
