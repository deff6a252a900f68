namespace Daybook.Core.Log;

/// <summary>Finds the milestones of a stream on both sides of a time, with one read for each run that it needs.</summary>
internal static class MilestoneLookup
{
    /// <returns>The last milestone up to the time and the first after it, if they exist, and perhaps some later ones.</returns>
    public static async ValueTask<List<Milestone>> MilestonesAsync(
        this HeadRuns runs, string stream, long time, CancellationToken cancellationToken)
    {
        var key = HeadKeys.OfMilestone(stream, time, long.MaxValue, new byte[HeadKeys.MostBytes]).ToArray();
        var found = new List<Milestone>();
        foreach (var run in runs.ThatMayContain(stream))
        {
            var cursor = await HeadCursor.AroundAsync(run, key, cancellationToken).ConfigureAwait(false);
            Milestone? before = null;
            while (await cursor.MoveNextAsync(cancellationToken).ConfigureAwait(false))
            {
                var milestone = HeadKeys.AreMilestonesOfOneStream(cursor.Key, key) ? Milestone.Read(cursor.Key, cursor.Value.Span) : null;
                if (cursor.Key.SequenceCompareTo(key) <= 0)
                {
                    before = milestone;
                    continue;
                }
                if (milestone is not null)
                    found.Add(milestone);
                break;
            }
            if (before is not null)
                return [.. found, before];
        }
        return found;
    }
}
