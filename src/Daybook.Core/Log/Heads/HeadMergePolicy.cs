namespace Daybook.Core.Log;

/// <summary>Chooses neighbouring runs of heads to merge. A merge makes the run that a head is in several times larger, so each head is
/// written only a few times, and the number of runs grows with the logarithm of the book's size.</summary>
internal static class HeadMergePolicy
{
    private const int LeastRuns = 10;
    private const int MostRuns = 24;
    private const int Growth = 6;

    /// <summary>A merge needs the filter of its run in memory and a second copy on disk, so it takes at most this fraction of the index,
    /// or <see cref="Large"/> heads.</summary>
    private const int Parts = 8;

    private const long Large = 1 << 22;

    /// <param name="runs">All runs, oldest first.</param>
    /// <param name="canJoin">Whether a run may be merged with the one after it.</param>
    /// <param name="mostBytes">A limit for the merged run.</param>
    /// <returns>Empty if nothing should be merged.</returns>
    public static HeadRun[] Choose(IReadOnlyList<HeadRun> runs, Func<HeadRun, HeadRun, bool> canJoin, long mostBytes)
    {
        var mostHeads = Math.Max(Large, runs.Sum(run => run.Layout.Count) / Parts);
        var (least, growth) = runs.Count > 2 * MostRuns ? (3, 2) : (LeastRuns, Growth); // the manifest must stay small
        for (var last = runs.Count - 1; last >= least - 1; last--)
        {
            var (heads, bytes, largest, longest) = (0L, 0L, 0L, 0);
            for (var first = last; first >= 0 && last - first < MostRuns; first--)
            {
                var run = runs[first].Layout;
                (heads, bytes, largest) = (heads + run.Count, bytes + run.Bytes, Math.Max(largest, run.Bytes));
                if (heads > mostHeads || bytes > mostBytes || (first < last && !canJoin(runs[first], runs[first + 1])))
                    break;
                if (last - first + 1 >= least && largest * growth <= bytes)
                    longest = last - first + 1;
            }
            if (longest > 0)
                return [.. runs.Skip(last + 1 - longest).Take(longest)];
        }
        return [];
    }
}
