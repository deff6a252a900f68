using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Opens something outside of the process, and tries again for as long as that takes: a server may be down, a folder may be in use. Knows
/// why it is not open yet.
/// </summary>
/// <param name="what">What is opened, for messages.</param>
/// <param name="open">One attempt; leaves nothing open when it fails.</param>
/// <param name="readiness">Notes each failure.</param>
/// <param name="scheduler">Runs the attempts.</param>
/// <param name="time">Drives the pauses between attempts.</param>
/// <param name="logger">Gets the first failure of a kind, a reminder each minute, and the end of the failures.</param>
internal sealed partial class Opening<T>(
    string what, Func<CancellationToken, ValueTask<T>> open, BookReadiness readiness, Scheduler scheduler, TimeProvider time,
    ILogger logger)
    : IAsyncDisposable
    where T : class, IAsyncDisposable
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));

    private readonly CancellationTokenSource _stopping = new();
    private readonly Signal _changed = new(scheduler);
    private readonly Promise<DaybookException> _refused = new(scheduler);
    private readonly ConditionLog _failures = new(time);
    private volatile T? _value;
    private volatile bool _isOver;
    private volatile DaybookException _why = new(ErrorCode.Unavailable, $"The {what} is being opened.");
    private Task _running = Task.CompletedTask;

    /// <summary>Completes with the reason of the first attempt that failed.</summary>
    public Task<DaybookException> Refused => _refused.Task;

    /// <summary>Why it is not open; null when it is.</summary>
    public DaybookException? Why => _value is null ? _why : null;

    /// <summary>What was opened; null while it is not.</summary>
    public T? Value => _value;

    public void Start() => _running = RunAsync(_stopping.Token);

    /// <summary>Waits until it is open.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: it was disposed before.</exception>
    public async ValueTask<T> OpenedAsync(CancellationToken cancellationToken = default)
    {
        await _changed.WaitForAsync(() => _value is not null || _isOver, cancellationToken).ConfigureAwait(false);
        return _value ?? throw new DaybookException(ErrorCode.Closed, $"The book was closed before the {what} could be opened.");
    }

    /// <summary>Waits for the end of the first attempt, whatever it is.</summary>
    public ValueTask TriedAsync(CancellationToken cancellationToken = default) =>
        _changed.WaitForAsync(() => _value is not null || _refused.IsSettled || _isOver, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await scheduler.CancelAsync(_stopping).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stopping.Dispose();
        if (Value is { } value)
            await value.DisposeAsync().ConfigureAwait(false);
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        await scheduler.YieldAsync().ConfigureAwait(false); // the caller waits for nothing outside of the process
        for (var failures = 1; !await TryAsync(stopping).ConfigureAwait(false); failures++)
        {
            await scheduler.DelayAsync(s_backoff.After(failures), time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_why.Code == ErrorCode.AlreadyInUse)
                failures = 0; // only by trying again does this process learn that the other one has released the folder
            if (!stopping.IsCancellationRequested)
                continue;
            _isOver = true;
            _changed.Raise();
            return;
        }
    }

    private async ValueTask<bool> TryAsync(CancellationToken stopping)
    {
        try
        {
            _value = await open(stopping).ConfigureAwait(false);
            if (_failures.End(out var episode))
                LogOpened(what, episode.Duration);
            _changed.Raise();
            return true;
        }
        catch (Exception e)
        {
            if (!stopping.IsCancellationRequested)
                Failed(e as DaybookException
                    ?? new DaybookException(ErrorCode.StoreFailed, $"The {what} could not be opened: {e.Message}", e));
            return false;
        }
    }

    private void Failed(DaybookException why)
    {
        if (_failures.Observe(out _) || why.Code != _why.Code)
        {
            // The opener of the book may give up after the first failure, and does after one that waiting does not cure.
            if (_refused.IsSettled && BookReadiness.MayPass(why))
                LogNotOpened(what, why.Message);
            else
                LogFailed(what, why.Message);
        }
        _why = why;
        _refused.TrySetResult(why);
        _changed.Raise();
        readiness.Note(why);
    }

    [LoggerMessage(1201, LogLevel.Information, "The {What} cannot be opened yet and is tried again: {Reason}")]
    private partial void LogNotOpened(string what, string reason);

    [LoggerMessage(1204, LogLevel.Information, "The {What} could not be opened: {Reason}")]
    private partial void LogFailed(string what, string reason);

    [LoggerMessage(1024, LogLevel.Information, "The {What} was opened after {Duration}")]
    private partial void LogOpened(string what, TimeSpan duration);
}
