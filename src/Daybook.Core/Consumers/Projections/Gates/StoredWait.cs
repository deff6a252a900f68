using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Waits for a position by polling the shared sink. That is needed while releases overlap: the owner of a partition answers for its own
/// version of a projection, which may not be the one that this process reads.
/// </summary>
internal sealed class StoredWait(ProjectionId projection, VersionSampler sampler, ProjectionHost host, ReadModelSite site)
{
    /// <summary>How old a survey may be that leaves a wait to the owner.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_leastPatience = TimeSpan.FromSeconds(10); // a runner takes a few seconds to start and report
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(100));

    private bool IsAtomic => host.Atomic.Contains(projection.Name);

    /// <summary>Whether this process owns the partition whose runner applies a record.</summary>
    public bool RunsHere(Position position) => host.Owns(RunnerOf(position));

    /// <param name="position">The record to wait for.</param>
    /// <param name="wasOwnerAsked">Whether an owner in another process has replied. The reply does not name its version.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the owner runs this version, and should be asked instead.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.PoisonEvent"/>: the version is parked before the position.
    /// <see cref="ErrorCode.Unavailable"/>: no process runs it, and this one cannot.</exception>
    public async ValueTask<bool> TryAsync(Position position, bool wasOwnerAsked, CancellationToken cancellationToken)
    {
        var (runsOn, time) = (RunnerOf(position), host.Context.Scheduler.RunningClock(host.Context.Time));
        for (var (attempt, hadRunner) = (1, time.GetTimestamp()); ; attempt++)
        {
            try
            {
                var maxAge = attempt == 1 && !wasOwnerAsked ? Recent : TimeSpan.Zero;
                var survey = await sampler.RecentAsync(maxAge, cancellationToken).ConfigureAwait(false);
                if (!survey.IsBorrowing && (host.Owns(runsOn) || !(wasOwnerAsked || IsInDoubt(survey, runsOn))))
                    return false;
                if (await CoversAsync(survey, position, cancellationToken).ConfigureAwait(false))
                    return true;
                if (attempt > 1)
                    RequireRunning(survey, position.Partition);
                if (HasRunner(survey, runsOn))
                    hadRunner = time.GetTimestamp();
                else if (time.GetElapsedTime(hadRunner) is var without && without > s_leastPatience
                    && without > host.Context.Options.ReadModelWait)
                    break;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                if (attempt == 1 && !wasOwnerAsked && (host.Owns(runsOn) || site.Vacancies?.Has(projection.Name, runsOn) != true))
                    return false; // the owner waits for the sink too
                hadRunner = time.GetTimestamp();
            }
            site.Vacancies?.RequestLook();
            await PauseAsync(position, s_pauses.After(attempt), time, cancellationToken).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable,
            $"No process runs projection {projection} on partition {runsOn}, so it does not show the position. Deploy the same " +
            "version to the book's owners and to this process, and let them use the same read models.");
    }

    /// <summary>A runner delays the checkpoint of records that it ignores, unless somebody waits for it. Its answer may be about another
    /// version, so it decides nothing and does not shorten the pause.</summary>
    private async Task PauseAsync(Position position, TimeSpan length, TimeProvider time, CancellationToken cancellationToken)
    {
        using var over = new CancellationTokenSource(length, time);
        using var pausing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, over.Token);
        await Task.WhenAll(WaitAtRunnerAsync(position, pausing.Token), host.Context.Scheduler.DelayAsync(length, time, cancellationToken))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task WaitAtRunnerAsync(Position position, CancellationToken cancellationToken)
    {
        if (site.Vacancies?.Has(projection.Name, RunnerOf(position)) == true)
            await host.ShownHereAsync(projection.Name, position, sinceRound: null, cancellationToken).ConfigureAwait(false);
        else
            await site.WaitAtOwner(projection.Name, position, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The owner of any partition answers for an ordered build, but only the lead partition gets a stand-in.</summary>
    private PartitionId RunnerOf(Position position)
    {
        var lead = host.LeadOf(projection.Name);
        var isAtStandIn = host.HasOneRunner(projection.Name) && !host.Owns(position.Partition)
            && site.Vacancies?.Has(projection.Name, lead) == true;
        return IsAtomic || isAtStandIn ? lead : position.Partition;
    }

    /// <summary>Whether some process runs what readers of the version see, or this one is about to.</summary>
    private bool HasRunner(VersionSurvey survey, PartitionId partition) =>
        survey.IsAnnounced || (survey.IsBorrowing && survey.HasRival) || host.Owns(partition)
        || site.Vacancies?.Has(projection.Name, partition) == true;

    private bool IsInDoubt(VersionSurvey survey, PartitionId partition) =>
        survey.HasRival || survey.IsDisplacedOn(partition) || site.Vacancies?.Has(projection.Name, partition) == true;

    /// <summary>An atomic projection can have passed a record while it still holds back that transaction.</summary>
    private async ValueTask<bool> CoversAsync(VersionSurvey survey, Position position, CancellationToken cancellationToken)
    {
        if ((survey.SeenOn(position.Partition)?.Next ?? default) <= position.Offset)
            return false;
        if (survey.IsBorrowing || position.Offset.Value < 0 || !IsAtomic)
            return true;
        return host.CurrentOf(projection.Name) is IAtomicWriter writer
            && await writer.ReadPositionAsync(cancellationToken).ConfigureAwait(false) is { Length: > 0 } stored
            && TransactionPosition.Parse(stored).Covers(position);
    }

    /// <summary>A borrowed version that is running may still get there.</summary>
    private void RequireRunning(VersionSurvey survey, PartitionId partition)
    {
        if (survey.OwnOn(partition) is { State: ProjectionState.Parked } parked
            && survey.SeenOn(partition)?.State is null or ProjectionState.Parked or ProjectionState.Stopped)
            throw new DaybookException(ErrorCode.PoisonEvent,
                $"{projection.Label} on partition {partition} is parked at offset {parked.Next}: {parked.Error}");
    }
}
