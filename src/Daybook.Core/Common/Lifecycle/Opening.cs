using Daybook.Diagnostics;
using Daybook.Jobs;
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
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Signal _changed = new(scheduler);
    private readonly Promise<DaybookException> _refused = new(scheduler);
    private readonly ConditionLog _failures = new(time);
    private volatile T? _value;
    private volatile bool _isOver;
    private volatile DaybookException _why = new(ErrorCode.Unavailable, $"The {what} is being opened.");
    private Job? _job;

    /// <summary>The book's supervisor; null where there is no book.</summary>
    public JobSupervisor? Jobs { private get; init; }

    /// <summary>Completes with the reason of the first attempt that failed.</summary>
    public Task<DaybookException> Refused => _refused.Task;

    /// <summary>Why it is not open; null when it is.</summary>
    public DaybookException? Why => _value is null ? _why : null;

    /// <summary>What was opened; null while it is not.</summary>
    public T? Value => _value;

    public void Start() => _job = (Jobs ?? new(scheduler, time, logger)).Start(
        new("opening")
        {
            Instance = what, Backoff = new(s_pause, TimeSpan.FromSeconds(2)), CancelsHungSteps = false,
            LogFailure = static _ => { }, // each new kind of failure is logged at once
        },
        OpenAsync);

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
        if (_job is { } job)
            await job.DisposeAsync().ConfigureAwait(false);
        lock (_lock)
            _isOver = true;
        _changed.Raise();
        if (Value is { } value)
            await value.DisposeAsync().ConfigureAwait(false);
    }

    /// <remarks>The job is never done, because what it has opened may keep the token.</remarks>
    private async ValueTask<NextRun> OpenAsync(Job job, CancellationToken stopping)
    {
        try
        {
            await KeepAsync(_value ?? await open(stopping).ConfigureAwait(false)).ConfigureAwait(false);
            return NextRun.WhenWoken;
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            Failed(e as DaybookException ?? new DaybookException(ErrorCode.StoreFailed, $"The {what} could not be opened: {e.Message}", e));
            if (_why.Code == ErrorCode.AlreadyInUse)
                return NextRun.After(s_pause); // only by trying again does a standby learn that the folder is free
            throw;
        }
    }

    private ValueTask KeepAsync(T opened)
    {
        lock (_lock)
            _value = _isOver ? null : opened;
        if (_failures.End(out var episode))
            LogOpened(what, episode.Duration);
        _changed.Raise();
        return _value is null ? opened.DisposeAsync() : default;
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
