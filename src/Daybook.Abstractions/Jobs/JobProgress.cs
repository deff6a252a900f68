namespace Daybook.Jobs;

/// <summary>
/// Records what a job does. The supervisor reports the start and the result of each step. A long step reports its own progress, and one
/// that drives a state machine reports every state. Times are recorded when things happen, so the status does not depend on who reads it.
/// </summary>
internal sealed class JobProgress(JobOptions options, TimeProvider time, Action changed)
{
    private readonly Lock _lock = new();
    private readonly StallClock _stall = new(time);
    private JobState _state;
    private bool _isActive;
    private int _suspensions;
    private long _reports;
    private long _failures;
    private string? _activity;
    private string? _reason;
    private (long? Done, long? Total) _count;
    private (string Kind, DateTimeOffset At)? _error;
    private DateTimeOffset? _succeeded;

    /// <summary>Whether the job is working or about to, as opposed to pausing until a time or an event.</summary>
    public bool IsActive => Volatile.Read(ref _isActive) || (_state == JobState.Idle && HasUnseenWork());

    public bool IsWatched => Volatile.Read(ref _suspensions) == 0;

    public bool IsIdle => _state == JobState.Idle && !IsActive;

    /// <inheritdoc cref="JobOptions.StuckAfter"/>
    public TimeSpan StuckAfter { get; set; } = options.StuckAfter;

    /// <summary>The error that holds the job up, unless an event or the application's code has caused it.</summary>
    public Exception? Fault { get; set; }

    /// <summary>Changes with every report.</summary>
    public long Reports => Volatile.Read(ref _reports);

    /// <summary>The job is working. A job that was waiting or failing remains so until it makes progress.</summary>
    /// <param name="activity">Completes "while …". It must not quote users' data.</param>
    public void Begin(string? activity = null)
    {
        lock (_lock)
        {
            _activity = activity ?? _activity;
            Set(_state == JobState.Idle ? JobState.Running : _state, isActive: true, _reason);
        }
        changed();
    }

    /// <summary>A part of the work is done for good. Use <see cref="Heartbeat"/> for work that a retry would repeat.</summary>
    public void Advance(long? done = null, long? total = null)
    {
        lock (_lock)
        {
            (_count, _succeeded) = (done is null ? _count : (done, total), time.GetUtcNow());
            _stall.Reset();
            Set(JobState.Running, isActive: true, null);
        }
        changed();
    }

    /// <summary>The step does not hang. This does not hide that earlier attempts failed.</summary>
    public void Heartbeat()
    {
        lock (_lock)
        {
            _reports++;
            if (_isActive)
                _stall.Beat(isRetry: _state != JobState.Running);
        }
    }

    /// <summary>Until it is disposed, the step does not count as hung.</summary>
    public IDisposable SuspendWatch()
    {
        Interlocked.Increment(ref _suspensions);
        return new Suspension(this);
    }

    /// <summary>The work cannot continue yet.</summary>
    public void Block(string reason, bool isRetrying = false)
    {
        lock (_lock)
        {
            _stall.EndAttempt(options.StuckAfter);
            Set(JobState.Waiting, isActive: isRetrying, reason);
        }
        changed();
    }

    /// <summary>An attempt has failed. This only records it; an exception from a step is logged too.</summary>
    /// <param name="error">Why.</param>
    /// <param name="kind">What remains of the error once the job has moved on; null for its code or type.</param>
    public void Fail(Exception error, string? kind = null)
    {
        var text = ExceptionText.Describe(error);
        kind ??= error is DaybookException known ? known.Code.ToString() : error.GetType().Name;
        lock (_lock)
        {
            (_error, _failures) = ((kind, time.GetUtcNow()), _failures + 1);
            _stall.EndAttempt(options.StuckAfter);
            Set(JobState.Failing, isActive: false, text);
        }
        changed();
    }

    /// <summary>All work is done. A step calls it before it waits for more.</summary>
    /// <param name="hasSucceeded">Whether it has just finished a step or a batch without an error.</param>
    public void Idle(bool hasSucceeded = false)
    {
        lock (_lock)
        {
            var wasFailing = _state == JobState.Failing && !hasSucceeded;
            _succeeded = _state == JobState.Idle || wasFailing ? _succeeded : time.GetUtcNow();
            Set(JobState.Idle, isActive: false, null);
            (_activity, _count) = (null, default);
            _stall.Pause(wasFailing);
            if (hasSucceeded)
                _stall.Reset();
        }
        changed();
    }

    /// <summary>Awaits something that another job is responsible for, or that may never come. Meanwhile this job counts as idle, unless it
    /// is failing.</summary>
    public async ValueTask<T> IdleUntilAsync<T>(ValueTask<T> arrival)
    {
        if (!arrival.IsCompleted && _state == JobState.Running)
            Idle();
        var result = await arrival.ConfigureAwait(false);
        Begin();
        return result;
    }

    public JobStatus Status()
    {
        var hasWork = HasUnseenWork();
        lock (_lock)
        {
            if (hasWork)
                _stall.Start();
            else if (_state == JobState.Idle)
                _stall.Pause(wasFailing: false);
            var stalled = IsWatched || _state != JobState.Running ? _stall.Elapsed : TimeSpan.Zero;
            return new(options.Name, options.Instance, options.Partition?.Value, hasWork && _state == default ? JobState.Running : _state)
            {
                Activity = _activity, Reason = _reason, Done = _count.Done, Total = _count.Total,
                StalledFor = stalled, IsStuck = stalled > StuckAfter, IsCritical = options.IsCritical,
                LastSuccess = _succeeded, Failures = _failures,
                LastError = _state == JobState.Failing ? _reason : _error?.Kind, LastErrorAt = _error?.At,
            };
        }
    }

    private void Set(JobState state, bool isActive, string? reason)
    {
        (_state, _isActive, _reason, _reports) = (state, isActive, reason, _reports + 1);
        _stall.Start();
    }

    private bool HasUnseenWork()
    {
        try
        {
            return options.HasWork?.Invoke() ?? false;
        }
        catch (Exception)
        {
            return true; // unknown, so it must not look idle
        }
    }

    private sealed class Suspension(JobProgress progress) : IDisposable
    {
        public void Dispose()
        {
            progress.Heartbeat();
            Interlocked.Decrement(ref progress._suspensions);
        }
    }
}
