using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>Finds out what has come of an operator's retry, because the consumer makes the attempt in the background.</summary>
internal static class RetryOutcome
{
    /// <summary>About five seconds.</summary>
    private const int MostLooks = 9;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1));

    /// <param name="watch">Looks at the book.</param>
    /// <param name="retried">The statuses that were parked before the retry.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>A note for the operator; null if the consumer has got past the failure everywhere.</returns>
    public static async Task<string?> WaitAsync(BookWatch watch, List<ProjectionStatus> retried, CancellationToken cancellationToken)
    {
        if (retried.Count == 0)
            return null;
        for (var looks = 1; looks <= MostLooks; looks++)
        {
            await Scheduler.ThreadPool.DelayAsync(s_pauses.After(looks), TimeProvider.System, cancellationToken).ConfigureAwait(false);
            var look = await watch.LookNowAsync(cancellationToken).ConfigureAwait(false);
            var pairs = retried.Join(look.Report.Projections, KeyOf, KeyOf, (before, now) => (Before: before, Now: now)).ToList();
            if (pairs.Select(each => each.Now).FirstOrDefault(HasFailed) is { } failed)
                return $"It failed again, and is {(failed.State == ProjectionState.Parked ? "parked" : "retrying")}: {failed.Error}";
            if (pairs.Count == retried.Count && pairs.TrueForAll(each => HasPassed(each.Before, each.Now)))
                return null;
        }
        return "The retry has begun, but has no result yet. If it fails, the overview shows that.";
    }

    private static (ProjectionId, int, PartitionId) KeyOf(ProjectionStatus status) => (status.Projection, status.Build, status.Partition);

    private static bool HasFailed(ProjectionStatus status) => status.State is ProjectionState.Parked or ProjectionState.Retrying;

    private static bool HasPassed(ProjectionStatus before, ProjectionStatus now) =>
        now.State is ProjectionState.Running or ProjectionState.CatchingUp
        && (now.Lag == 0 || now.Checkpoint > (before.ParkedAt?.Position.Offset ?? before.Checkpoint));
}
