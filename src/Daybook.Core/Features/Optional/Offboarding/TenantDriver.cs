using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Keeps a <see cref="TenantJob"/> for each unfinished suspension or deletion while this process owns the lead partition.
/// </summary>
internal sealed class TenantDriver(OffboardingBook book, JobSupervisor jobs)
{
    /// <summary>So many pauses take about ten seconds.</summary>
    private const int TakeoverPauses = 7;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, Job> _running = new(StringComparer.Ordinal);
    private readonly Signal _changed = new(book.Book.Scheduler);
    private readonly JournalRemoval _journals = new(book);
    private long _changes;

    /// <summary>Counts the progress that was recorded here.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>Continues what earlier owners have left unfinished.</summary>
    public void Continue(PartitionOwner lead)
    {
        if (book.Closed.HasSuspended || book.Closed.IsAnyDeleted)
            jobs.StartOnce(new("offboarding") { Partition = lead.Id }, ContinueAsync, lead.Ended);
    }

    /// <summary>Makes the next owner read a tenant's record. Call it before an order changes that record.</summary>
    public ValueTask NoteOrderAsync(string tenant, CancellationToken cancellationToken) =>
        UnfinishedTenants.AddAsync(book.Storage.Value!.Coordinator, tenant, cancellationToken);

    /// <summary>Starts on a tenant's record, in place of any work on an earlier one.</summary>
    public void Start(string tenant)
    {
        lock (_lock)
        {
            Stop(tenant);
            if (book.Router.Owners.FirstOrDefault(owner => owner.Id == TenantManager.Lead) is not { } lead)
                return;
            var work = new TenantJob(book, _journals, tenant, NoteChange);
            _running[tenant] = jobs.Start(work.Options, work.StepAsync, lead.Ended);
        }
    }

    /// <summary>Starts on an unfinished order that has no job, because the previous owner recorded it after the takeover.</summary>
    public void StartIfMissed(string tenant)
    {
        lock (_lock)
        {
            if (_running.GetValueOrDefault(tenant) is not { } job || !jobs.All.Contains(job))
                Start(tenant);
        }
    }

    public void Stop(string tenant)
    {
        if (_running.TryRemove(tenant, out var job))
            job.Stop();
        NoteChange();
    }

    /// <summary>Adds the error of a job that could not record it, because it hung or the record cannot be written.</summary>
    public TenantStatus WithError(TenantStatus stored) => stored is { Step: not null, Error: null }
        && _running.GetValueOrDefault(stored.Name) is { } job && jobs.All.Contains(job)
        && job.Status() is { State: JobState.Failing, IsStuck: true } status
            ? stored with { Error = status.Reason }
            : stored;

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the lead partition has left this process.</exception>
    public async ValueTask WaitForChangeAsync(PartitionOwner lead, long seen, CancellationToken cancellationToken)
    {
        using var ended = lead.Ended.Register(_changed.Raise);
        await _changed.WaitForAsync(() => Changes != seen || lead.Ended.IsCancellationRequested, cancellationToken).ConfigureAwait(false);
        // A deletion restarts each ownership itself, which must not fail the caller.
        for (var attempt = 1; attempt <= TakeoverPauses && !book.Router.Owns(TenantManager.Lead); attempt++)
            await book.PauseAsync(TenantJob.Backoff.After(attempt), cancellationToken).ConfigureAwait(false);
    }

    private async Task ContinueAsync(Job job, CancellationToken cancellationToken)
    {
        var candidates = await UnfinishedTenants.ReadAsync(book.Storage.Value!.Coordinator, cancellationToken).ConfigureAwait(false);
        var unfinished = new List<string>();
        foreach (var tenant in candidates.Names)
        {
            job.Progress.Heartbeat();
            if (await IsFinishedAsync(candidates, tenant, cancellationToken).ConfigureAwait(false))
                continue;
            unfinished.Add(tenant);
            Start(tenant);
        }
        if (unfinished.Count < candidates.Names.Count) // if the write fails, the next owner reads these records again
            await ((Task)candidates.TryReplaceAsync([.. unfinished], cancellationToken).AsTask())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async ValueTask<bool> IsFinishedAsync(UnfinishedTenants candidates, string tenant, CancellationToken cancellationToken)
    {
        try
        {
            return await candidates.ConfirmFinishedAsync(tenant, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException) when (!cancellationToken.IsCancellationRequested)
        {
            return false; // its own job reports the error, and does not hold up the other tenants
        }
    }

    private void NoteChange()
    {
        Interlocked.Increment(ref _changes);
        _changed.Raise();
    }
}
