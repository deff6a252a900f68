using Daybook.Core.Consumers;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>Reads the journals once for several replays.</summary>
internal static class ReplayScan
{
    private const int UnitsPerRun = 512;

    /// <summary>Reads until each replay has ended or failed. They must have the same view, and continue at the same position.</summary>
    /// <param name="replays">At least one.</param>
    /// <param name="isLast">See <see cref="BuildReplay.TakeAsync"/>.</param>
    /// <param name="pace">Is awaited after each run; null while a read model waits for the scan.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async ValueTask RunAsync(
        IReadOnlyList<BuildReplay> replays, bool isLast, Func<CancellationToken, ValueTask>? pace, CancellationToken cancellationToken)
    {
        if (!replays.Any(IsOpen))
            return;
        var reader = await ReadersOf(replays).OpenAsync(replays[0].Next, isEndless: false, cancellationToken).ConfigureAwait(false);
        await using var closing = reader.ConfigureAwait(false);
        foreach (var replay in replays)
            replay.HasPassedGap |= reader.BeganAfterTruncation;
        for (var before = reader.Position; replays.Any(IsOpen); before = reader.Position)
        {
            if (await reader.ReadAsync(UnitsPerRun, cancellationToken).ConfigureAwait(false) is not { } run)
                return;
            foreach (var replay in replays.Where(IsOpen))
            {
                try
                {
                    await replay.TakeAsync(before, run, run.Units.Count >= UnitsPerRun, isLast, cancellationToken).ConfigureAwait(false);
                }
                catch (Exception e) when (replays.Count > 1 && !cancellationToken.IsCancellationRequested)
                {
                    replay.Failure = e;
                }
            }
            Job.Heartbeat();
            if (pace is not null)
                await pace(cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool IsOpen(BuildReplay replay) => replay is { HasEnded: false, Failure: null };

    /// <summary>The shared tails may still have events from before the removal.</summary>
    private static TransactionReaders ReadersOf(IReadOnlyList<BuildReplay> replays)
    {
        var build = replays[0].Build;
        var ranges = replays is [var only] ? only.Audience.Ranges : null;
        return build.Context.Site.Readers(build.Sites.All(static site => site.IsStandIn)) with
        {
            Shared = null,
            Rules = new MergeRules { IsByRecord = replays[0].IsByRecord, IsSequenced = true, Ranges = ranges },
        };
    }
}
