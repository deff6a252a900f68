using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Carries out suspensions and deletions while this process owns the lead partition, each tenant independently of the others. Every step
/// can be repeated, so the next owner continues at the one that the tenant's record names.
/// </summary>
internal sealed partial class TenantDriver(OffboardingBook book)
{
    /// <summary>A transient error is reported after so many attempts in a row, which take about ten seconds.</summary>
    private const int QuietFailures = 8;

    private const int MostErrorChars = 1000;

    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly Lock _lock = new();
    private readonly Dictionary<string, CancellationTokenSource> _running = new(StringComparer.Ordinal);
    private readonly Signal _changed = new(book.Book.Scheduler);
    private readonly JournalRemoval _journals = new(book);
    private long _changes;

    /// <summary>Counts the progress that was recorded here.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>Continues what earlier owners have left unfinished.</summary>
    public void Continue(PartitionOwner lead)
    {
        if (book.Closed.Names is { Count: > 0 } tenants)
            _ = ContinueAsync(lead, tenants);
    }

    /// <summary>Starts on a tenant's record, in place of any work on an earlier one.</summary>
    public void Start(PartitionOwner lead, string tenant)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(lead.Ended);
        Replace(tenant, stop);
        _ = RunAsync(tenant, stop);
    }

    public void Stop(string tenant) => Replace(tenant, null);

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the lead partition has left this process.</exception>
    public async ValueTask WaitForChangeAsync(PartitionOwner lead, long seen, CancellationToken cancellationToken)
    {
        using var ended = lead.Ended.Register(_changed.Raise);
        await _changed.WaitForAsync(() => Changes != seen || lead.Ended.IsCancellationRequested, cancellationToken).ConfigureAwait(false);
        // A deletion restarts each ownership itself, which must not fail the caller.
        for (var attempt = 1; attempt < QuietFailures && !book.Router.Owns(ITenantDesk.Lead); attempt++)
            await book.PauseAsync(s_backoff.After(attempt), cancellationToken).ConfigureAwait(false);
    }

    private void Replace(string tenant, CancellationTokenSource? next)
    {
        CancellationTokenSource? former;
        lock (_lock)
        {
            _running.Remove(tenant, out former);
            if (next is not null)
                _running[tenant] = next;
        }
        if (former is not null)
            _ = CancelAsync(former);
        NoteChange();
    }

    private async Task CancelAsync(CancellationTokenSource stop)
    {
        await book.Book.Scheduler.CancelAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.Dispose();
    }

    private async Task ContinueAsync(PartitionOwner lead, IReadOnlyList<string> tenants)
    {
        await book.Book.Scheduler.YieldAsync().ConfigureAwait(false);
        foreach (var tenant in tenants.TakeWhile(_ => !lead.Ended.IsCancellationRequested))
        {
            try
            {
                if (await book.Records.ReadAsync(tenant, lead.Ended).ConfigureAwait(false) is not { Step: not null })
                    continue;
            }
            catch (Exception) // a coordinator may throw anything
            {
                // The run reads it again.
            }
            if (!lead.Ended.IsCancellationRequested)
                Start(lead, tenant);
        }
    }

    /// <summary>Never throws.</summary>
    private async Task RunAsync(string tenant, CancellationTokenSource stopping)
    {
        AmbientTenant.LeaveAll();
        var stop = stopping.Token;
        await book.Book.Scheduler.YieldAsync().ConfigureAwait(false);
        for (var failures = 0; !stop.IsCancellationRequested;)
        {
            try
            {
                if (await book.Records.ReadAsync(tenant, stop).ConfigureAwait(false) is not { Step: not null } record)
                    return;
                await StepAsync(record, stop).ConfigureAwait(false);
                failures = 0;
            }
            catch (Exception e) // stores and sinks may throw anything
            {
                if (++failures >= QuietFailures || e is not (DaybookException { IsTransient: true } or InDoubtException))
                    await ReportAsync(tenant, e, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await book.PauseAsync(s_backoff.After(failures), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task StepAsync(TenantRecord record, CancellationToken stop)
    {
        var next = await new TenantPlan(book, _journals, record).RunAsync(
            async (percent, error) => record = await SaveAsync(record, record with { Percent = percent, Error = error }, stop)
                .ConfigureAwait(false),
            stop).ConfigureAwait(false);
        await SaveAsync(record, record with { Step = next, Percent = 0, Error = null }, stop).ConfigureAwait(false);
        if (next is null)
            LogFinished(book.Book.Logger, record.Tenant, record.Deletes ? "deleted" : "suspended");
    }

    private async Task ReportAsync(string tenant, Exception failure, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (await book.Records.ReadAsync(tenant, stop).ConfigureAwait(false) is { Step: not null } record)
            await SaveAsync(record, record with { Error = ExceptionText.Of(failure) }, stop).ConfigureAwait(false);
    }

    private async ValueTask<TenantRecord> SaveAsync(TenantRecord stored, TenantRecord changed, CancellationToken stop)
    {
        if (changed.Error is { Length: > MostErrorChars } error)
            changed = changed with { Error = error[..MostErrorChars] };
        if (changed == stored)
            return stored;
        if (changed.Error is not null && stored.Error is null)
            LogStuck(book.Book.Logger, changed.Tenant, changed.Step, changed.Error);
        changed = await book.Records.WriteAsync(changed, stop).ConfigureAwait(false);
        NoteChange();
        return changed;
    }

    private void NoteChange()
    {
        Interlocked.Increment(ref _changes);
        _changed.Raise();
    }

    [LoggerMessage(1280, LogLevel.Information, "Tenant '{Tenant}' is {State}")]
    private static partial void LogFinished(ILogger logger, string tenant, string state);

    [LoggerMessage(1281, LogLevel.Warning, "The suspension or deletion of tenant '{Tenant}' is stuck at the step '{Step}': {Reason}")]
    private static partial void LogStuck(ILogger logger, string tenant, string? step, string reason);
}
