using System.Globalization;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Placement;
using Daybook.BookKeeper.Quorums;

namespace Daybook.BookKeeper.Replication;

/// <summary>A ledger that was created with a smaller write quorum than its book asks for, because too few bookies were running. Each of
/// its bookies has every entry, so a closed one can be widened by a bookie that gets them all.</summary>
internal static class SmallLedger
{
    /// <summary>The custom metadata that hold the write quorum that was asked for, in decimal ASCII.</summary>
    public const string WantedCopies = "wantedCopies";

    public static bool IsShort(LedgerMetadata metadata) =>
        metadata.Sizes.Write == metadata.Sizes.Ensemble && metadata.Custom.TryGetValue(WantedCopies, out var text)
        && int.TryParse(text.Span, CultureInfo.InvariantCulture, out var wanted)
        && metadata.Sizes.Write < Math.Min(wanted, QuorumSizes.MaxWrite);

    /// <summary>The metadata with one more bookie in each segment.</summary>
    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.NotEnoughBookies"/>.</exception>
    public static LedgerMetadata Widened(LedgerMetadata metadata, IBookieSelection selection)
    {
        var sizes = metadata.Sizes with { Ensemble = metadata.Sizes.Ensemble + 1, Write = metadata.Sizes.Write + 1 };
        return LedgerMetadata.Checked(metadata with { Sizes = sizes, Segments = [.. metadata.Segments.Select(Widen)], CreationToken = 0 });

        EnsembleSegment Widen(EnsembleSegment segment)
        {
            // A policy is asked to replace a position, so the new one is filled first.
            var added = selection.ChooseReplacement(sizes, segment.Bookies.Add(segment.Bookies[0]), segment.Bookies.Length)
                ?? throw new BookKeeperException(BookKeeperError.NotEnoughBookies,
                    "it was created on too few bookies, and no other one can take a copy; start one more", metadata.Ledger);
            return segment with { Bookies = segment.Bookies.Add(added) };
        }
    }
}
