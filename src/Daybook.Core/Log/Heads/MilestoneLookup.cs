namespace Daybook.Core.Log;

/// <summary>Finds the milestones of a stream on both sides of a time. Later runs have later milestones, so it bisects the runs.</summary>
internal static class MilestoneLookup
{
    /// <returns>The last milestone up to the time and the first after it, if they exist, and perhaps others.</returns>
    public static async ValueTask<List<Milestone>> MilestonesAsync(
        this HeadRuns runs, string stream, long time, CancellationToken cancellationToken)
    {
        var key = HeadKeys.OfMilestone(stream, time, long.MaxValue, new byte[HeadKeys.MostBytes]).ToArray();
        var (found, newestFirst) = (new List<Milestone>(), runs.ThatMayContain(stream).ToList());
        while (newestFirst.Count > 0)
        {
            var middle = newestFirst.Count / 2;
            var (before, after) = await AroundAsync(newestFirst[middle], key, cancellationToken).ConfigureAwait(false);
            found.InsertRange(0, new[] { before, after }.OfType<Milestone>());
            List<HeadRunReader> newer = after is null ? newestFirst[..middle] : [];
            List<HeadRunReader> older = before is null ? newestFirst[(middle + 1)..] : [];
            newestFirst = [.. newer, .. older];
        }
        return found;
    }

    /// <summary>The neighbors of a key in one run, with one read.</summary>
    private static async ValueTask<(Milestone? Before, Milestone? After)> AroundAsync(
        HeadRunReader run, byte[] key, CancellationToken cancellationToken)
    {
        var cursor = await HeadCursor.AroundAsync(run, key, cancellationToken).ConfigureAwait(false);
        Milestone? before = null;
        while (await cursor.MoveNextAsync(cancellationToken).ConfigureAwait(false))
        {
            var milestone = HeadKeys.AreMilestonesOfOneStream(cursor.Key, key) ? Milestone.Read(cursor.Key, cursor.Value.Span) : null;
            if (cursor.Key.SequenceCompareTo(key) > 0)
                return (before, milestone);
            before = milestone;
        }
        return (before, null);
    }
}
