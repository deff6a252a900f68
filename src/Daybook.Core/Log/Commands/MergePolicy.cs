namespace Daybook.Core.Log;

/// <summary>
/// Chooses neighbouring runs to merge, so that there are a few dozen at most. A merge at least triples the run that an id is in, so each
/// id is written only a few times.
/// </summary>
internal static class MergePolicy
{
    private const int LeastRuns = 4;
    private const int MostRuns = 16;

    /// <summary>So many runs with random ids make a merge due. Each costs a probe for every command, and each merge writes all their ids.
    /// </summary>
    private const int UnorderedRuns = 10;

    /// <summary>A run expires as a whole and needs its whole filter in memory, so it spans at most this fraction of the index.</summary>
    private const int Parts = 8;

    /// <summary>Runs may always grow to this many ids.</summary>
    private const long Large = 1 << 24;

    /// <param name="runs">The runs, oldest first.</param>
    /// <param name="retention">In milliseconds.</param>
    /// <param name="mostIds">A further limit for the merged run.</param>
    /// <returns>Empty if nothing should be merged.</returns>
    public static CommandRun[] Choose(CommandRun[] runs, long retention, long mostIds = long.MaxValue)
    {
        mostIds = Math.Min(mostIds, Math.Max(Large, runs.Sum(run => run.Layout.Count) / Parts));
        // Merging runs of time-ordered ids saves no lookup, so it waits until it can take many at once.
        var least = runs.TakeLast(MostRuns).Count(run => run.Ids.IsUnordered) > 1 ? UnorderedRuns : MostRuns;
        for (var first = runs.Length - least; first >= 0; first--)
        {
            if (LongestMerge(runs.AsSpan(first, Math.Min(MostRuns, runs.Length - first)), retention, mostIds) is var count and > 0)
                return runs[first..(first + count)];
        }
        return [];
    }

    /// <returns>How many of the first runs can be merged; 0 if that is not worth it.</returns>
    private static int LongestMerge(ReadOnlySpan<CommandRun> runs, long retention, long mostIds)
    {
        var (ids, largest, oldest, newest, longest) = (0L, 0L, long.MaxValue, 0L, 0);
        for (var count = 1; count <= runs.Length; count++)
        {
            var run = runs[count - 1];
            (ids, largest) = (ids + run.Layout.Count, Math.Max(largest, run.Layout.Count));
            (oldest, newest) = (Math.Min(oldest, run.Newest), Math.Max(newest, run.Newest));
            if (run.HasOutcomes != runs[0].HasOutcomes || run.IsExpired != runs[0].IsExpired || ids > mostIds
                || (!run.IsExpired && newest - oldest > retention / Parts))
                break;
            if (count >= LeastRuns && largest * 3 <= ids)
                longest = count;
        }
        return longest;
    }
}
