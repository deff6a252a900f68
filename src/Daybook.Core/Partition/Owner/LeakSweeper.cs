using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>
/// Deletes what a <see cref="LeakSurvey"/> finds for the partitions that are owned here, in the background. The manifest records when that
/// was done, so a start lists the store only after an earlier release has owned a partition, or if the last sweep is a week old.
/// </summary>
/// <param name="storage">The book.</param>
/// <param name="services">What the partitions share.</param>
internal sealed partial class LeakSweeper(Opening<StoredBook> storage, PartitionServices services)
{
    private static readonly TimeSpan s_sweepEvery = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_quiet = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private Job? _job;
    private int _arrivals;

    /// <summary>A partition has a new owner.</summary>
    public void Owned(PartitionOwner owner)
    {
        if (!IsDue(owner))
            return;
        Interlocked.Increment(ref _arrivals);
        _job?.RunNow();
    }

    public void Start(JobSupervisor jobs, PartitionRouter router) => _job = jobs.Start(
        new("leak-sweep")
        {
            Backoff = new(s_retryAfter, s_retryAfter), StuckAfter = 1.5 * s_retryAfter, LogFailure = e => LogFailed(e.Message),
        },
        (job, stopping) => StepAsync(router, job, stopping));

    private bool IsDue(PartitionOwner owner) => owner.Journal.Manifest.Swept is not { } swept
        || Math.Abs(services.Time.GetUtcNow().ToUnixTimeSeconds() - swept) >= s_sweepEvery.TotalSeconds;

    private async ValueTask<NextRun> StepAsync(PartitionRouter router, Job job, CancellationToken stopping)
    {
        var book = await job.Progress.IdleUntilAsync(storage.OpenedAsync(stopping)).ConfigureAwait(false);
        if (book.Ledgers.ListsLocally)
            return NextRun.Done; // each opening finds its unnamed ledgers
        while (Interlocked.Exchange(ref _arrivals, 0) > 0) // one listing serves all owners that arrive together
            await services.Scheduler.DelayAsync(s_quiet, services.Time, stopping).ConfigureAwait(false);
        if (router.Owners.Where(IsDue).ToList() is [_, ..] due)
            await SweepAsync(book, due, job.Pace, stopping).ConfigureAwait(false);
        return NextRun.After(s_lookEvery);
    }

    private async Task SweepAsync(StoredBook book, List<PartitionOwner> due, BackgroundPace pace, CancellationToken stopping)
    {
        pace.Begin();
        var survey = await LeakSurvey.RunAsync(book.Ledgers, book.Coordinator, book.Id, pace.RestAsync, stopping).ConfigureAwait(false);
        var leaked = survey.Leaked.ToLookup(ledger => ledger.Origin!.Partition);
        foreach (var owner in due.Where(owner => !survey.Doubtful.Contains(owner.Id.Value) && !owner.Ended.IsCancellationRequested))
        {
            foreach (var ledger in leaked[owner.Id.Value])
                await book.Ledgers.DeleteAsync(ledger.Id, stopping).ConfigureAwait(false);
            if (leaked[owner.Id.Value].Count() is var count and > 0)
                LogDeleted(count, owner.Id);
            await RecordAsync(owner, stopping).ConfigureAwait(false);
        }
    }

    private async Task RecordAsync(PartitionOwner owner, CancellationToken stopping)
    {
        try
        {
            var now = services.Time.GetUtcNow().ToUnixTimeSeconds();
            await owner.Journal.ChangeAsync((manifest, _) => new(manifest with { Swept = now }), stopping).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            owner.Stop(e); // there is a later owner (invariant J2)
        }
    }

    [LoggerMessage(1361, LogLevel.Information, "{Count} leaked ledgers of partition {Partition} were deleted")]
    private partial void LogDeleted(int count, PartitionId partition);

    [LoggerMessage(1362, LogLevel.Warning, "The store could not be swept for leaked ledgers: {Reason}")]
    private partial void LogFailed(string reason);
}
