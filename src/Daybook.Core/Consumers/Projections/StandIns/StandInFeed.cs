using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// The feed of one projection on a partition that another process owns. Its head passes a record only if, after that record was read, the
/// same owner still has the partition and still does not run the version. So the checkpoint is never beyond the next takeover.
/// </summary>
internal sealed class StandInFeed(ProjectionHost host, string projection, LedgerFeed ledgers, VersionSampler sampler, JournalOffset end)
{
    private const int MaxRecords = 8192;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan s_longestIdle = TimeSpan.FromSeconds(5);

    private readonly Epoch _owner = ledgers.Epoch;

    /// <summary>What the runner reads. Its epoch is one below the owner's: that takes the checkpoint from every earlier owner, and loses it
    /// to this one's first claim.</summary>
    public PartitionFeed Feed { get; } = new(ledgers, new Epoch(ledgers.Epoch.Value - 1), end, host.Context.Scheduler);

    /// <returns>Null if the partition is not vacant.</returns>
    public static async ValueTask<StandInFeed?> OpenAsync(
        ProjectionHost host, string projection, LedgerFeed ledgers, VersionSampler sampler, CancellationToken cancellationToken)
    {
        var range = await ledgers.RangeAsync(cancellationToken).ConfigureAwait(false);
        var feed = new StandInFeed(host, projection, ledgers, sampler, range.End);
        return await feed.IsVacantAsync(cancellationToken).ConfigureAwait(false) ? feed : null;
    }

    /// <summary>Advances the head for as long as the partition is vacant under the same owner.</summary>
    /// <exception cref="DaybookException">The journal or the sink cannot be read.</exception>
    public async Task FollowAsync(JobProgress progress, Scheduler scheduler, TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            progress.Idle();
            var head = await NextHeadAsync(time, stop).ConfigureAwait(false);
            progress.Begin("checking the partition's owner");
            if (!await IsVacantAsync(stop).ConfigureAwait(false))
                return;
            Feed.Advance(head);
            await scheduler.DelayAsync(s_pause, time, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Also returns when nothing is written, because the runner needs a recent manifest to find older ledgers.</summary>
    private async ValueTask<JournalOffset> NextHeadAsync(TimeProvider time, CancellationToken stop)
    {
        using var idle = new CancellationTokenSource(s_longestIdle, time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop, idle.Token);
        try
        {
            return (await ledgers.ReadAsync(Feed.Head, MaxRecords, waiting.Token).ConfigureAwait(false)).Next;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return (await ledgers.RangeAsync(stop).ConfigureAwait(false)).End is var end && end > Feed.Head ? end : Feed.Head;
        }
    }

    private async ValueTask<bool> IsVacantAsync(CancellationToken cancellationToken)
    {
        await ledgers.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var now = new JournalOwner(ledgers.Manifest);
        return now.Epoch == _owner && Vacancies.IsVacant(
            host, projection, ledgers.Partition, now, await sampler.NowAsync(cancellationToken).ConfigureAwait(false));
    }
}
