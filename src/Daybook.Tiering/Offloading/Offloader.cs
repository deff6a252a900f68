using Daybook.Jobs;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Offloading;

/// <summary>
/// Moves the closed ledgers of those journals that this process writes. The journal's manifest names them all,
/// so that an owner finds what an earlier one has left.
/// </summary>
internal sealed partial class Offloader(
    LedgerCopies copies, LedgerOffload offload, ObjectCollector collector, SharedRoots shared, JobSupervisor jobs, TieringOptions options)
{
    private readonly TimeProvider _time = options.Time;
    private readonly Dictionary<LedgerId, DateTimeOffset> _due = []; // when a ledger that was copied may leave its store
    private readonly AsyncLock _working = new(options.Scheduler);
    private readonly Lock _starting = new();
    private Job? _job;
    private bool _hasStarted;
    private bool _hasDamage;
    private volatile bool _mayCollect = true;
    private int _held;

    private BackgroundPace Pace => field ??= new(options.Scheduler, _time, () => _job?.Progress.Heartbeat());

    private JobOptions Schedule => new("offload")
    {
        Backoff = new(options.OffloadEvery, options.OffloadEvery),
        FollowsPartitions = true,
        StuckAfter = TimeSpan.FromSeconds(90), // longer than the pause after a failed hold
        LogFailure = failure => LogFailure(options.Logger, failure.Message),
        LogRecovery = duration => LogMoving(options.Logger, duration),
    };

    /// <summary>Starts the background work when this process creates its first ledger of a journal.</summary>
    public void NoteCreated(ReadOnlySpan<byte> metadata)
    {
        if (!copies.Records.NoteCreated(metadata))
            return;
        lock (_starting)
            _job ??= jobs.Start(Schedule, StepAsync);
    }

    /// <summary>Notes that a ledger was deleted whose objects are still there.</summary>
    public void Collect() => _mayCollect = true;

    /// <summary>Moves all that is due.</summary>
    /// <param name="rests">Whether to leave most of the time to others.</param>
    /// <param name="cancellationToken">Stops between two steps; what was begun is done again.</param>
    /// <param name="progress">Set if the job calls.</param>
    public async ValueTask WorkAsync(bool rests, CancellationToken cancellationToken, JobProgress? progress = null)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        offload.Rest = rests ? Pace.RestAsync : HeartbeatAsync;
        Pace.Begin();
        await foreach (var journal in copies.Records.ReadClosedAsync(cancellationToken).ConfigureAwait(false))
            await WorkAsync(journal, progress, cancellationToken).ConfigureAwait(false);
        _hasDamage = false;
        if (_mayCollect || (_held > 0 && (!rests || shared.IsDue)))
            await CollectAsync(cancellationToken).ConfigureAwait(false);
        if (!rests || shared.IsDue)
            await shared.TendAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the objects of all deleted ledgers, after a copy that is in progress has ended.</summary>
    public async ValueTask CollectNowAsync(CancellationToken cancellationToken)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        await CollectAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        var rests = _hasStarted;
        try
        {
            if (_hasStarted)
                await WorkAsync(rests: true, cancellationToken, job.Progress).ConfigureAwait(false);
            else // a copy must hold what it reads before the original deletes it, so this does not wait for the first pause
                await HoldAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            _mayCollect = true;
            throw;
        }
        finally
        {
            if (rests) // also after a failure, which may have taken long
                await Pace.RestAsync(cancellationToken).ConfigureAwait(false);
        }
        return shared.Obstacle is { } reason ? NextRun.Blocked(reason, options.OffloadEvery) : NextRun.After(options.OffloadEvery);
    }

    private async ValueTask HoldAsync(CancellationToken cancellationToken)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        await shared.TendAsync(cancellationToken).ConfigureAwait(false);
        _hasStarted = true;
    }

    /// <summary>The job is not stuck while it waits for a caller that does its work.</summary>
    private ValueTask HeartbeatAsync(CancellationToken cancellationToken)
    {
        _job?.Progress.Heartbeat();
        return default;
    }

    private async ValueTask CollectAsync(CancellationToken cancellationToken)
    {
        _mayCollect = false;
        _held = await collector.CollectAsync(cancellationToken).ConfigureAwait(false);
        if (_held > 0)
            LogHeld(options.Logger, _held, options.UnderStore.Place, LedgerHolds.Lifetime.Days);
    }

    private async ValueTask WorkAsync(
        IEnumerable<(LedgerId Ledger, bool IsReplayed)> journal, JobProgress? progress, CancellationToken cancellationToken)
    {
        DaybookException? damaged = null;
        foreach (var (ledger, isReplayed) in journal)
        {
            // What the next owner replays stays in the store, so that no takeover waits for the under-store.
            if (_due.TryGetValue(ledger, out var due) && (isReplayed || due > _time.GetUtcNow()))
                continue;
            try
            {
                progress?.Begin($"offloading ledger {ledger}");
                if (await MoveAsync(ledger, isReplayed, cancellationToken).ConfigureAwait(false) is not { } leaves)
                    continue;
                _due[ledger] = leaves;
                if (!_hasDamage) // sound ledgers must not hide the one that fails in every round
                    progress?.Advance();
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                _due[ledger] = DateTimeOffset.MaxValue; // it was truncated meanwhile
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
            {
                (damaged, _hasDamage) = (e, true); // the others can still move
            }
        }
        if (damaged is not null)
            throw damaged;
    }

    /// <returns>When the ledger may leave its store; null while it is not copied.</returns>
    private async ValueTask<DateTimeOffset?> MoveAsync(LedgerId ledger, bool isReplayed, CancellationToken cancellationToken)
    {
        if (!await offload.IsKeptAsync(ledger, cancellationToken).ConfigureAwait(false))
            return DateTimeOffset.MaxValue;
        if (!await offload.CopyAsync(ledger, cancellationToken).ConfigureAwait(false)
            || await copies.FindAsync(ledger, cancellationToken).ConfigureAwait(false) is not { } copy)
            return null;
        if (copy.Completed + options.OffloadAfter is var due && (isReplayed || due > _time.GetUtcNow()))
            return due;
        await offload.DropAsync(ledger, cancellationToken).ConfigureAwait(false);
        return DateTimeOffset.MaxValue;
    }

    [LoggerMessage(5001, LogLevel.Warning, "Closed ledgers cannot be offloaded and stay in their store for now: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);

    [LoggerMessage(5004, LogLevel.Warning,
        "{Count} deleted ledgers stay in {Place} because a copy of this book still reads them. They are removed when the copy has " +
        "deleted them too, or has not run for {Days} days")]
    private static partial void LogHeld(ILogger logger, int count, string place, int days);

    [LoggerMessage(1027, LogLevel.Information, "Closed ledgers are being offloaded to the under-store again after {Duration}")]
    private static partial void LogMoving(ILogger logger, TimeSpan duration);
}
