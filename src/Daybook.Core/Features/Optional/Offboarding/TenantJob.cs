using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Suspends or deletes one tenant. Every step can be repeated, so the next owner continues at the one that the record names.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="journals">Rewrites its journals.</param>
/// <param name="tenant">The tenant's name.</param>
/// <param name="notify">Is called when its status may have changed.</param>
internal sealed partial class TenantJob(OffboardingBook book, JournalRemoval journals, string tenant, Action notify)
{
    private const int MostErrorChars = 1000;

    /// <summary>A transient error that ends sooner is not recorded.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(10);

    private string? _step;
    private bool _isLasting;

    public static Backoff Backoff { get; } = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    public JobOptions Options => new("offboarding")
    {
        Instance = tenant, Partition = TenantManager.Lead, Time = book.Pauses, Backoff = Backoff, LogFailure = LogFailure,
    };

    public async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        try
        {
            if (await book.Records.ReadAsync(tenant, cancellationToken).ConfigureAwait(false) is not { Step: not null } record)
                return NextRun.Done;
            _step = record.Step;
            job.Progress.Begin($"{(record.Deletes ? "deleting" : "suspending")} the tenant, at the step '{_step}'");
            await RunAsync(record, job.Progress, cancellationToken).ConfigureAwait(false);
            return NextRun.Now;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            _isLasting = e is not (DaybookException { IsTransient: true } or InDoubtException)
                || (job.Status() is { State: JobState.Failing } status && status.StalledFor >= s_quiet);
            if (_isLasting) // for those who read the stored book
                await RecordAsync(e, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task RunAsync(TenantRecord record, JobProgress progress, CancellationToken stop)
    {
        var next = await new TenantPlan(book, journals, record).RunAsync(ReportAsync, stop).ConfigureAwait(false);
        await SaveAsync(record, record with { Step = next, Percent = 0, Error = null }, stop).ConfigureAwait(false);
        if (next is null)
            LogFinished(book.Book.Logger, tenant, record.Deletes ? "deleted" : "suspended");

        async Task ReportAsync(int percent, string? error)
        {
            if (error is not null && record.Error is null)
                LogStuck(book.Book.Logger, tenant, _step, error);
            var isUnchanged = record.Percent == percent && record.Error is null && progress.Status().State == JobState.Running;
            record = await SaveAsync(record, record with { Percent = percent, Error = error }, stop).ConfigureAwait(false);
            if (error is not null)
                progress.Block(error);
            else if (isUnchanged)
                progress.Heartbeat(); // the job of removals reports a rewrite that hangs
            else
                progress.Advance(percent, 100);
        }
    }

    private async Task RecordAsync(Exception failure, CancellationToken stop)
    {
        if (await book.Records.ReadAsync(tenant, stop).ConfigureAwait(false) is { Step: not null } record)
            await SaveAsync(record, record with { Error = ExceptionText.Of(failure) }, stop).ConfigureAwait(false);
    }

    private async ValueTask<TenantRecord> SaveAsync(TenantRecord stored, TenantRecord changed, CancellationToken stop)
    {
        if (changed.Error is { Length: > MostErrorChars } error)
            changed = changed with { Error = error[..MostErrorChars] };
        if (changed == stored)
            return stored;
        changed = await book.Records.WriteAsync(changed, stop).ConfigureAwait(false);
        notify();
        return changed;
    }

    private void LogFailure(Exception failure)
    {
        notify();
        if (_isLasting)
            LogStuck(book.Book.Logger, tenant, _step, failure.Message);
    }

    [LoggerMessage(1280, LogLevel.Information, "Tenant '{Tenant}' is {State}")]
    private static partial void LogFinished(ILogger logger, string tenant, string state);

    [LoggerMessage(1281, LogLevel.Warning, "The suspension or deletion of tenant '{Tenant}' is stuck at the step '{Step}': {Reason}")]
    private static partial void LogStuck(ILogger logger, string tenant, string? step, string reason);
}
