using Daybook.Diagnostics;
using Daybook.Scheduling;
using Daybook.Tiering.Copies;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Offloading;

/// <summary>
/// Moves the closed ledgers of those journals that this process writes. The journal's manifest names them all,
/// so that an owner finds what an earlier one has left.
/// </summary>
internal sealed partial class Offloader(
    LedgerCopies copies, LedgerOffload offload, ObjectCollector collector, SharedRoots shared, TieringOptions options) : IAsyncDisposable
{
    private readonly Scheduler _scheduler = options.Scheduler;
    private readonly TimeProvider _time = options.Time;
    private readonly BackgroundPace _pace = new(options.Scheduler, options.Time);
    private readonly Dictionary<LedgerId, DateTimeOffset> _due = []; // when a ledger that was copied may leave its store
    private readonly AsyncLock _working = new(options.Scheduler);
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _starting = new();
    private readonly ConditionLog _failures = new(options.Time);
    private Task _running = Task.CompletedTask;
    private volatile bool _mayCollect = true;
    private int _held;

    /// <summary>Starts the background work when this process creates its first ledger of a journal.</summary>
    public void NoteCreated(ReadOnlySpan<byte> metadata)
    {
        if (!copies.Records.NoteCreated(metadata))
            return;
        lock (_starting)
        {
            if (_running.IsCompleted && !_closing.IsCancellationRequested)
                _running = RunAsync();
        }
    }

    /// <summary>Notes that a ledger was deleted whose objects are still there.</summary>
    public void Collect() => _mayCollect = true;

    /// <summary>Moves all that is due.</summary>
    /// <param name="rests">Whether to leave most of the time to others.</param>
    /// <param name="cancellationToken">Stops between two steps; what was begun is done again.</param>
    public async ValueTask WorkAsync(bool rests, CancellationToken cancellationToken)
    {
        using var turn = await _working.EnterAsync(cancellationToken).ConfigureAwait(false);
        offload.Rest = rests ? _pace.RestAsync : static _ => default;
        _pace.Begin();
        await foreach (var journal in copies.Records.ReadClosedAsync(cancellationToken).ConfigureAwait(false))
            await WorkAsync(journal, cancellationToken).ConfigureAwait(false);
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

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            // A copy must hold what it reads before the original deletes it, so this does not wait for the first pause.
            await _scheduler.YieldAsync().ConfigureAwait(false);
            using (await _working.EnterAsync(_closing.Token).ConfigureAwait(false))
                await shared.TendAsync(_closing.Token).ConfigureAwait(false);
            while (true)
            {
                await _scheduler.DelayAsync(options.OffloadEvery, _time, _closing.Token).ConfigureAwait(false);
                await TryWorkAsync().ConfigureAwait(false);
                await _pace.RestAsync(_closing.Token).ConfigureAwait(false); // also after a failure, which may have taken long
            }
        }
        catch (Exception) when (_closing.IsCancellationRequested)
        {
            return;
        }
    }

    private async ValueTask CollectAsync(CancellationToken cancellationToken)
    {
        _mayCollect = false;
        _held = await collector.CollectAsync(cancellationToken).ConfigureAwait(false);
        if (_held > 0)
            LogHeld(options.Logger, _held, options.UnderStore.Place, LedgerHolds.Lifetime.Days);
    }

    /// <summary>A ledger that could not be moved stays where it is, and is tried again.</summary>
    private async ValueTask TryWorkAsync()
    {
        try
        {
            await WorkAsync(rests: true, _closing.Token).ConfigureAwait(false);
            if (_failures.End(out var episode))
                LogMoving(options.Logger, episode.Duration);
        }
        catch (Exception failure) when (!_closing.IsCancellationRequested) // an under-store may throw anything
        {
            _mayCollect = true;
            if (_failures.Observe(out _))
                LogFailure(options.Logger, failure.Message);
        }
    }

    private async ValueTask WorkAsync(IEnumerable<(LedgerId Ledger, bool IsReplayed)> journal, CancellationToken cancellationToken)
    {
        DaybookException? damaged = null;
        foreach (var (ledger, isReplayed) in journal)
        {
            // What the next owner replays stays in the store, so that no takeover waits for the under-store.
            if (_due.TryGetValue(ledger, out var due) && (isReplayed || due > _time.GetUtcNow()))
                continue;
            try
            {
                if (await MoveAsync(ledger, isReplayed, cancellationToken).ConfigureAwait(false) is { } leaves)
                    _due[ledger] = leaves;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                _due[ledger] = DateTimeOffset.MaxValue; // it was truncated meanwhile
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
            {
                damaged = e; // the others can still move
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
