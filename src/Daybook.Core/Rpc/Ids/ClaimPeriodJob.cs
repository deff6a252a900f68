using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Rpc;

/// <summary>Begins the book's <see cref="ClaimPeriod"/> once all owners claim, and stores its age until the survey is no longer needed.
/// Every process that claims runs it.</summary>
/// <param name="known">What this process knows of the period.</param>
/// <param name="cluster">Asks the owners.</param>
/// <param name="storage">The book.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where to log.</param>
internal sealed partial class ClaimPeriodJob(
    KnownPeriod known, ClusterSurvey cluster, Opening<StoredBook> storage, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_askInterval = TimeSpan.FromMinutes(1);

    /// <summary>If all processes restart, the period loses at most this much of its age.</summary>
    private static readonly TimeSpan s_storeInterval = TimeSpan.FromMinutes(10);

    private long? _loggedGeneration;

    public void Start(JobSupervisor jobs) => known.Changed = jobs.Start(new("id-claims"), StepAsync).Wake;

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var book = await job.Progress.IdleUntilAsync(storage.OpenedAsync(stopping)).ConfigureAwait(false);
        var (period, age) = await known.ReadAsync(stopping).ConfigureAwait(false);
        if (period is { State: ClaimState.Always })
            return NextRun.WhenWoken;
        if (period is { State: ClaimState.On })
            return await CountAsync(book, period, age, stopping).ConfigureAwait(false);
        await book.BeginClaimPeriodAsync(() => AllClaimAsync(stopping), time, stopping).ConfigureAwait(false);
        await known.ReadAsync(stopping).ConfigureAwait(false); // a change wakes this job
        return NextRun.After(s_askInterval);
    }

    /// <summary>A partition without an owner is not a failure of this job. The health checks report it.</summary>
    private async Task<bool> AllClaimAsync(CancellationToken stopping)
    {
        using var unwatched = Job.SuspendWatch();
        try
        {
            return await cluster.AllClaimAsync(stopping).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false;
        }
    }

    private async ValueTask<NextRun> CountAsync(StoredBook book, ClaimPeriod period, TimeSpan age, CancellationToken stopping)
    {
        var stored = TimeSpan.FromMilliseconds(period.Age);
        if (stored >= known.FullAge)
            return NextRun.WhenWoken;
        var left = known.FullAge - age;
        if (left <= TimeSpan.Zero || age - stored >= s_storeInterval / 2)
            await book.StoreClaimAgeAsync(period, age, stopping).ConfigureAwait(false);
        if (left <= TimeSpan.Zero)
            return NextRun.WhenWoken;
        if (_loggedGeneration != period.Generation)
            LogSurveyEnds(logger, left);
        _loggedGeneration = period.Generation;
        return NextRun.After(left < s_storeInterval ? left + TimeSpan.FromSeconds(1) : s_storeInterval);
    }

    [LoggerMessage(1366, LogLevel.Information, "All owners claim command ids. Checked commands still ask every process for {Remaining}")]
    private static partial void LogSurveyEnds(ILogger logger, TimeSpan remaining);
}
