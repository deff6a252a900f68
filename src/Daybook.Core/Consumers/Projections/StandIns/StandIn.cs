using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;

namespace Daybook.Projections;

/// <summary>What the stand-ins of a process read and run on.</summary>
/// <param name="Host">Runs them.</param>
/// <param name="Vacancies">Where they are needed.</param>
/// <param name="Book">Its records and leases.</param>
/// <param name="Feeds">Opens the ledgers of a partition.</param>
/// <param name="Deleted">The deleted aggregates, which otherwise only an owner reads.</param>
internal sealed record StandInContext(ProjectionHost Host, Vacancies Vacancies, StoredBook Book, BookFeeds Feeds, Tombstones Deleted);

/// <summary>
/// Runs one version of a projection on the partitions whose owners do not. A lease picks one of the processes that have the version. It
/// only saves work: the sink applies each batch once, even if two processes write it.
/// </summary>
internal sealed class StandIn(ProjectionId projection, VersionSampler sampler, StandInContext context)
{
    /// <summary>Right after a takeover, a partition looks vacant until the owner has listed its consumers.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(1);

    private readonly ProjectionRunnerContext _host = context.Host.Context;

    private JobOptions Options => new("stand-in-lease")
    {
        Instance = projection.Name, Backoff = new(s_retry, s_retry), LogFailure = LogFailure,
    };

    public void Start(JobSupervisor jobs) => jobs.Start(Options, StepAsync);

    /// <summary>Leads while there are vacancies. Waiting for the lease is no work: its holder stands in.</summary>
    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        job.Progress.Idle();
        await context.Vacancies.WaitAsync(() => context.Vacancies.Has(projection.Name), stop).ConfigureAwait(false);
        using var needed = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var leading = LeadAsync(needed.Token);
        var filled = context.Vacancies.WaitAsync(() => !context.Vacancies.Has(projection.Name), needed.Token);
        var isFilled = await Task.WhenAny(leading, filled).ConfigureAwait(false) == filled;
        await _host.Scheduler.CancelAsync(needed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await leading.ConfigureAwait(isFilled ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
        return isFilled ? NextRun.Now : NextRun.After(s_retry);
    }

    private async Task LeadAsync(CancellationToken stop)
    {
        await _host.Scheduler.DelayAsync(s_grace, _host.Time, stop).ConfigureAwait(false);
        var lease = await context.Book.Coordinator.AcquireAsync(StoredBook.StandInLease(projection.Name, projection.Version), stop)
            .ConfigureAwait(false);
        await using var releasing = lease.ConfigureAwait(false);
        using var held = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Lost);
        var jobs = _host.Jobs.NewScope();
        await using var stopping = jobs.ConfigureAwait(false);
        foreach (var each in context.Feeds.Map.All)
            jobs.Start(Options with { Name = "stand-in-feed", Partition = each }, (job, token) => FillAsync(each, job, token), held.Token);
        await context.Vacancies.WaitAsync(static () => false, held.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<NextRun> FillAsync(PartitionId partition, Job job, CancellationToken stop)
    {
        if (!context.Vacancies.Has(projection.Name, partition))
        {
            job.Progress.Idle();
            await context.Vacancies.WaitAsync(() => context.Vacancies.Has(projection.Name, partition), stop).ConfigureAwait(false);
        }
        job.Progress.Begin("opening the journal");
        await new TombstoneRecords(context.Book.Coordinator).RefreshAsync(context.Deleted, stop).ConfigureAwait(false);
        var ledgers = await context.Feeds.OpenLedgersAsync(partition, stop).ConfigureAwait(false);
        var incomplete = new IncompleteRecord(context.Book.Coordinator, partition);
        if (await StandInFeed.OpenAsync(context.Host, projection.Name, ledgers, sampler, stop).ConfigureAwait(false) is not { } feed
            || !await context.Host.StandInAsync(projection.Name, feed.Feed, incomplete, stop).ConfigureAwait(false))
            return NextRun.After(s_retry);
        _host.Logger.StandsIn(projection.Label, partition);
        try
        {
            await feed.FollowAsync(job.Progress, _host.Scheduler, _host.Time, stop).ConfigureAwait(false);
            return NextRun.After(s_retry);
        }
        finally
        {
            await context.Host.StandDownAsync(projection.Name, partition).ConfigureAwait(false);
        }
    }

    private void LogFailure(Exception failure)
    {
        if (failure is not DaybookException { Code: ErrorCode.Closed })
            _host.Logger.CannotStandIn(failure.Message);
    }
}
