using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Diagnostics;

namespace Daybook.Projections;

/// <summary>What the stand-ins of a process read and run on.</summary>
/// <param name="Host">Runs them.</param>
/// <param name="Vacancies">Where they are needed.</param>
/// <param name="Book">Its records and leases.</param>
/// <param name="Feeds">Opens the ledgers of a partition.</param>
/// <param name="Source">What atomic projections read. It must not depend on the owners, which may be out of reach.</param>
internal sealed record StandInContext(ProjectionHost Host, Vacancies Vacancies, StoredBook Book, BookFeeds Feeds, AtomicSource Source);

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
    private readonly ConditionLog _failures = new(context.Host.Context.Time);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await context.Vacancies.WaitAsync(() => context.Vacancies.Has(projection.Name), stop).ConfigureAwait(false);
            using var needed = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var leading = RepeatAsync(LeadAsync, needed.Token);
            await context.Vacancies.WaitAsync(() => !context.Vacancies.Has(projection.Name), stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _host.Scheduler.CancelAsync(needed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await leading.ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
        }
    }

    private async Task LeadAsync(CancellationToken stop)
    {
        await _host.Scheduler.DelayAsync(s_grace, _host.Time, stop).ConfigureAwait(false);
        var lease = await context.Book.Coordinator.AcquireAsync(StoredBook.StandInLease(projection.Name, projection.Version), stop)
            .ConfigureAwait(false);
        await using var releasing = lease.ConfigureAwait(false);
        using var held = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Lost);
        await Task.WhenAll(context.Source.Partitions.Select(partition => RepeatAsync(token => FillAsync(partition, token), held.Token)))
            .ConfigureAwait(false);
    }

    private async Task FillAsync(PartitionId partition, CancellationToken stop)
    {
        await context.Vacancies.WaitAsync(() => context.Vacancies.Has(projection.Name, partition), stop).ConfigureAwait(false);
        var ledgers = await context.Feeds.OpenLedgersAsync(partition, stop).ConfigureAwait(false);
        var incomplete = new IncompleteRecord(context.Book.Coordinator, partition);
        if (await StandInFeed.OpenAsync(projection.Name, ledgers, sampler, _host.Scheduler, stop).ConfigureAwait(false) is not { } feed
            || !await context.Host.StandInAsync(projection.Name, feed.Feed, incomplete, context.Source, stop).ConfigureAwait(false))
            return;
        _host.Logger.StandsIn(projection.Label, partition);
        try
        {
            await feed.FollowAsync(_host.Scheduler, _host.Time, stop).ConfigureAwait(false);
        }
        finally
        {
            await context.Host.StandDownAsync(projection.Name, partition).ConfigureAwait(false);
        }
    }

    /// <summary>Does work again after it has ended or failed, until it is cancelled. Never throws.</summary>
    private async Task RepeatAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await work(stop).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!stop.IsCancellationRequested && e is not DaybookException { Code: ErrorCode.Closed } && _failures.Observe(out _))
                    _host.Logger.CannotStandIn(e.Message);
            }
            await _host.Scheduler.DelayAsync(s_retry, _host.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
