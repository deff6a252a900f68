namespace Daybook.Core.Log;

/// <summary>
/// Chooses neighbouring runs to merge, so that there are a few dozen at most. A merge at least triples the run that an id is in, so each
/// id is written only a few times.
/// </summary>
internal static class MergePolicy
{
    private const int LeastRuns = 4;
    private const int MostRuns = 16;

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
        for (var first = runs.Length - LeastRuns; first >= 0; first--)
        {
            var (ids, largest, oldest, newest) = (0L, 0L, long.MaxValue, 0L);
            for (var end = first + 1; end <= Math.Min(runs.Length, first + MostRuns); end++)
            {
                var run = runs[end - 1];
                (ids, largest) = (ids + run.Layout.Count, Math.Max(largest, run.Layout.Count));
                (oldest, newest) = (Math.Min(oldest, run.Newest), Math.Max(newest, run.Newest));
                if (run.HasOutcomes != runs[first].HasOutcomes || run.IsExpired != runs[first].IsExpired || ids > mostIds
                    || (!run.IsExpired && newest - oldest > retention / Parts))
                    break;
                if (end - first >= LeastRuns && largest * 3 <= ids)
                    return runs[first..end];
            }
        }
        return [];
    }
}
