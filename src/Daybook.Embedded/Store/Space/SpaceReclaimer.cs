using Daybook.Diagnostics;
using Daybook.Embedded.Store.Log;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Embedded.Store.Space;

/// <summary>
/// Gives the space of deleted ledgers back: removes sealed segments with nothing live, and rewrites those with little. Works beside the
/// log, one segment at a time; readers go on.
/// </summary>
internal sealed partial class SpaceReclaimer(SegmentFiles files, SegmentTable segments, LedgerLog log, LogWriter writer,
    double compactBelow, JobSupervisor jobs)
{
    internal static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    private readonly HashSet<long> _spoiled = [];
    private readonly ConditionLog _failures = new(jobs.Time);
    private readonly Lock _lock = new();
    private readonly Lock _oneAtATime = new();
    private Job? _job;
    private Task _purging = Task.CompletedTask;
    private long _failedAt;
    private bool _ended;

    /// <summary>Why a segment was last left as it is; null when nothing went wrong.</summary>
    public Exception? LastFailure { get; private set; }

    /// <summary>Starts the job. Wake it when there may be space to give back.</summary>
    public Job Start() => _job = jobs.Start(new("compaction") { StuckAfter = 2 * RetryAfter }, (job, _) => new(Step(job.Progress)));

    /// <summary>Stops, and waits without a limit for the work in progress, because the folder is unlocked next.</summary>
    public async Task EndAsync()
    {
        lock (_lock)
            _ended = true;
        await jobs.DisposeAsync();
        await (_job?.PausedAsync() ?? default);
        await _purging;
    }

    /// <summary>Removes or rewrites one segment.</summary>
    /// <returns>False when there was none to.</returns>
    public bool RunOnce()
    {
        lock (_oneAtATime)
            return ReclaimFirst();
    }

    /// <summary>Rewrites every sealed segment that has anything but live entries. A footer does not list the entries of ledgers that were
    /// deleted before the seal, so those cannot be told from other dead records.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StoreFailed"/>: a segment could not be rewritten.</exception>
    [Unsupervised("The caller waits for the purge.")]
    public Task PurgeAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var purge = _ended ? throw StoreErrors.Disposed() : RunPurgeAsync(cancellationToken);
            _purging = Task.WhenAll(_purging, Task.WhenAny(purge));
            return purge;
        }
    }

    private async Task RunPurgeAsync(CancellationToken cancellationToken)
    {
        var active = writer.DurableSegment;
        foreach (var number in segments.Snapshot().Select(segment => segment.Number).Where(number => number < active))
        {
            await jobs.Scheduler.RunAsync(() => Purge(number), cancellationToken);
            Job.Heartbeat();
        }
    }

    private bool Purge(long number)
    {
        lock (_oneAtATime)
        {
            if (_ended)
                throw StoreErrors.Disposed();
            if (segments.Snapshot().FirstOrDefault(each => each.Number == number) is not { } segment
                || LiveBytesOf(segment) == segment.TotalBytes)
                return false;
            _spoiled.Remove(segment.Number);
            TryReclaim(segment, LiveBytesOf(segment));
            return !_spoiled.Contains(segment.Number) ? true : throw new DaybookException(ErrorCode.StoreFailed,
                $"Deleted data cannot be removed from '{segment.Path}': {LastFailure!.Message}", LastFailure);
        }
    }

    private bool ReclaimFirst()
    {
        foreach (var segment in segments.Snapshot())
        {
            // Until the next segment is durable, this one must stay what the log is replayed from.
            if (segment.Number >= writer.DurableSegment || _spoiled.Contains(segment.Number))
                continue;
            var live = LiveBytesOf(segment);
            if (live == 0 || live < segment.TotalBytes * compactBelow)
                return TryReclaim(segment, live);
        }
        return false;
    }

    /// <summary>A segment that fails causes no backoff: on a full disk, the next deletion must free its space at once.</summary>
    private NextRun Step(JobProgress progress)
    {
        RetryIfDue();
        while (!_ended && RunOnce())
            progress.Heartbeat();
        lock (_oneAtATime)
            return _spoiled.Count == 0 ? NextRun.WhenWoken
                : NextRun.Blocked($"The space of deleted ledgers in '{files.Path}' cannot be freed: {LastFailure!.Message}", RetryAfter);
    }

    private void RetryIfDue()
    {
        lock (_oneAtATime)
        {
            if (jobs.Time.GetElapsedTime(_failedAt) >= RetryAfter / 2) // a timer can fire early
                _spoiled.Clear();
        }
    }

    private bool TryReclaim(Segment segment, long live)
    {
        try
        {
            if (live == 0)
                Remove(segment);
            else
                Compact(segment);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or DaybookException)
        {
            // Nothing is lost by it but space: the segment stays in the table, and is tried again.
            (LastFailure, _failedAt) = (failure, _spoiled.Count == 0 ? jobs.Time.GetTimestamp() : _failedAt);
            _spoiled.Add(segment.Number);
            if (_failures.Observe(out _))
                LogNotFreed(jobs.Logger, segment.Path, failure.Message);
            return true;
        }
    }

    private void Remove(Segment segment) => segment.WhileClosed(() =>
    {
        files.Remove(segment.Number);
        lock (segments.Lock)
            segments.Remove(segment);
        segment.Release();
    });

    private void Compact(Segment old)
    {
        files.Tidy();
        new SegmentCompactor(files, old).Run(LiveExtentsOf(old), written => Install(old, written));
    }

    private void Install(Segment old, SealedSegment written)
    {
        lock (segments.Lock)
        {
            foreach (var footer in written.Extents)
                if (log.TryFind(new LedgerId(footer.Ledger)) is { } ledger)
                    Replace(ledger, old, new LedgerExtent(written.Segment, footer, written.PayloadOffset));
            segments.Add(written.Segment);
        }
        old.Release();
    }

    private static void Replace(LedgerState ledger, Segment old, LedgerExtent extent)
    {
        if (!ledger.Extents.Any(each => each.Segment == old))
            return;
        ledger.Extents = [.. ledger.Extents.Select(each => each.Segment == old ? extent : each)];
        extent.Segment.LiveBytes += extent.Bytes;
    }

    private long LiveBytesOf(Segment segment)
    {
        lock (segments.Lock)
            return segment.LiveBytes;
    }

    private List<(LedgerState Ledger, LedgerExtent Extent)> LiveExtentsOf(Segment segment)
    {
        lock (segments.Lock)
            return [.. log.All.SelectMany(
                ledger => ledger.Extents.Where(extent => extent.Segment == segment).Select(extent => (ledger, extent)))];
    }

    [LoggerMessage(1820, LogLevel.Warning, "Deleted data cannot be removed from '{File}', and keeps its space for now: {Reason}")]
    private static partial void LogNotFreed(ILogger logger, string file, string reason);
}
