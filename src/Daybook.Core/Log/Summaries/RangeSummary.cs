namespace Daybook.Core.Log;

/// <summary>What occurs in some consecutive entries of one ledger. It may claim too much, but never too little.</summary>
/// <param name="From">The offset of their first record.</param>
/// <param name="End">The offset after their last.</param>
/// <param name="Ledger">The link of the chain that has them.</param>
/// <param name="FirstEntry">The first of them.</param>
/// <param name="LastEntry">The last of them.</param>
/// <param name="Keys">What they store or commit.</param>
internal sealed record RangeSummary(
    JournalOffset From, JournalOffset End, LedgerId Ledger, uint FirstEntry, uint LastEntry, RangeKeys Keys)
{
    /// <summary>The size of the entries. It is not stored.</summary>
    public long Bytes { get; init; }

    /// <summary>The index of the range that has an offset; negative if none has. The ranges must be in order.</summary>
    public static int IndexIn(List<RangeSummary> ranges, JournalOffset offset)
    {
        var (low, high) = (0, ranges is [.., var last] && offset < last.End ? ranges.Count : 0);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (offset < ranges[middle].From)
                high = middle;
            else if (offset >= ranges[middle].End)
                low = middle + 1;
            else
                return middle;
        }
        return -1;
    }
}

/// <summary>The <see cref="SummaryKeys"/> of some events, in ascending order.</summary>
/// <param name="Traits">What the keys do not tell.</param>
/// <param name="Names">The keys of categories, event types, and the streams of rejected commands.</param>
/// <param name="Tenants">The keys of tenants; null if they were not read.</param>
internal readonly record struct RangeKeys(RangeTraits Traits, int[] Names, int[]? Tenants)
{
    public int Count => Names.Length + (Tenants?.Length ?? 0);
}

/// <summary>The numbers are stored.</summary>
[Flags]
internal enum RangeTraits : byte
{
    None = 0,

    /// <summary>The range may have any event: it has too many names, or commits events that the summarizer has not seen.</summary>
    AnyEvent = 1,

    /// <summary>It has too many tenants to list.</summary>
    AnyTenant = 2,

    /// <summary>It prepares, decides, commits or aborts a transaction across partitions.</summary>
    Branches = 4,

    /// <summary>It has an event that the engine addresses to the application, in the stream of the partition itself.</summary>
    Notices = 8,

    /// <summary>Some of its events had expired when it was summarized, so their types and tags are unknown.</summary>
    Expired = 16,

    /// <summary>It has a command with a correlation id.</summary>
    Correlated = 32,
}
