using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Scheduling;

namespace Daybook.Jobs;

/// <summary>Runs the steps of one job. Between steps it is only a timer, and it counts as running from the moment that it is due.</summary>
[Unsupervised("This is the supervision.")]
[SuppressMessage("Design", "CA2213", Justification = "The source has no timer, and steps may keep its token.")]
internal sealed class Job : IThreadPoolWorkItem, IAsyncDisposable
{
    private static readonly TimeSpan s_longestPause = TimeSpan.FromDays(30);
    private static readonly TimeSpan s_longestStop = TimeSpan.FromSeconds(20);
    private static readonly AsyncLocal<StrongBox<Job?>?> s_current = new();

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly JobSupervisor _supervisor;
    private readonly JobStep _step;
    private readonly JobLog _log;
    private readonly HangDetector _hang = new();
    private readonly Signal _stepped;
    private CancellationTokenSource _cancel = new();
    private CancellationTokenRegistration _lifetime;
    private Exception? _interruption;
    private ITimer? _timer;
    private int _failures;
    private bool _isWoken;
    private volatile bool _isRunning;
    private volatile bool _isStopped;

    internal Job(JobSupervisor supervisor, JobOptions options, JobStep step)
    {
        (_supervisor, Options, _step, _stepped) = (supervisor, options, step, new(supervisor.Scheduler));
        _time = options.Time ?? supervisor.Time;
        Progress = new(options, _time, supervisor.Changed);
        Pace = new(supervisor.Scheduler, _time, Progress.Heartbeat);
        _log = new(options, _time, supervisor.Logger);
    }

    /// <summary>The job whose step the caller is part of; null for none.</summary>
    public static Job? Current => s_current.Value?.Value;

    private static JobProgress? Watched => Current is { Options.CancelsHungSteps: true } job ? job.Progress : null;

    public JobOptions Options { get; }

    public JobProgress Progress { get; }

    /// <summary>Heavy work rests here between its parts. Each rest is also a heartbeat.</summary>
    public BackgroundPace Pace { get; }

    /// <summary>Whether a step is running or queued.</summary>
    public bool IsRunning => _isRunning;

    /// <summary>Whether a step is running, queued, or waiting for its retry.</summary>
    public bool IsBusy => _isRunning || (Volatile.Read(ref _failures) > 0 && !_isStopped);

    /// <summary>A <see cref="JobProgress.Heartbeat"/> of the step that the caller is part of, if any. Code that reads or writes in bulk
    /// calls it, so that a long scan never looks like a hang.</summary>
    public static void Heartbeat() => Watched?.Heartbeat();

    /// <summary>Keeps that step from counting as hung while it waits for another job, which reports itself, or for local work that cannot
    /// be interrupted.</summary>
    public static IDisposable? SuspendWatch() => Watched?.SuspendWatch();

    public JobStatus Status() =>
        _hang.IgnoresCancellation ? Progress.Status() with { IsStuck = true, NeedsRestart = true } : Progress.Status();

    /// <summary>Makes sure that a step starts after this call. It does not shorten the backoff after a failure.</summary>
    public void Wake() => MakeDue(endsBackoff: false);

    /// <summary>Like <see cref="Wake"/>, but it also ends a backoff. For an operator's request.</summary>
    public void RunNow() => MakeDue(endsBackoff: true);

    /// <summary>Waits until no step is running or queued.</summary>
    public ValueTask PausedAsync(CancellationToken cancellationToken = default) =>
        _stepped.WaitForAsync(() => !_isRunning, cancellationToken);

    /// <summary>Waits until it is not <see cref="IsBusy"/>.</summary>
    public ValueTask IdleAsync(CancellationToken cancellationToken = default) => _stepped.WaitForAsync(() => !IsBusy, cancellationToken);

    /// <summary>Supervises work that a step runs concurrently. If it throws, the step is cancelled and fails with that error.</summary>
    public void Attach(Task work)
    {
        if (!work.IsCompletedSuccessfully)
            _ = ObserveAsync(work);
    }

    /// <summary>Cancels the job and removes it from the list, without waiting.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            if (_isStopped)
                return;
            _isStopped = true;
            _timer?.Dispose();
        }
        _lifetime.Unregister();
        _ = CancelAsync(_cancel);
        _supervisor.Remove(this);
        _stepped.Raise();
    }

    /// <summary>Stops the job and waits for its step. A step that ignores the cancellation is logged and abandoned.</summary>
    public async ValueTask DisposeAsync()
    {
        Stop();
        if (!_isRunning)
            return;
        using var late = new CancellationTokenSource(s_longestStop, _supervisor.Scheduler.RunningClock(_supervisor.Time));
        await PausedAsync(late.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_isRunning)
            _log.Abandoned(s_longestStop);
    }

    void IThreadPoolWorkItem.Execute() => _ = RunAsync();

    internal void Start(CancellationToken lifetime)
    {
        _lifetime = lifetime.UnsafeRegister(static job => ((Job)job!).Stop(), this);
        lock (_lock)
        {
            if (_isStopped || TryPause(Options.First.Delay))
                return;
        }
        Wake();
    }

    /// <summary>Is called at each tick of the supervisor's watchdog.</summary>
    internal void Inspect()
    {
        if (Options.CancelsHungSteps && _hang.Tick(_isRunning && Progress is { IsActive: true, IsWatched: true }, Progress.Reports)
            is { } silent)
            Interrupt(new TimeoutException($"The step was cancelled after {silent.TotalMinutes:F0} minutes without progress."));
        _log.Inspected(Status());
    }

    private void MakeDue(bool endsBackoff)
    {
        lock (_lock)
        {
            _isWoken = _isRunning;
            if (_isRunning || _isStopped || (_failures > 0 && !endsBackoff))
                return;
            _isRunning = true;
            _timer?.Dispose();
            Progress.Begin();
        }
        _supervisor.Scheduler.Queue(this);
    }

    private async Task RunAsync()
    {
        var (next, failure) = (NextRun.Done, (Exception?)null);
        var current = s_current.Value = new(this);
        try
        {
            var token = BeginStep();
            if (!_isStopped && _interruption is null)
                next = await (_supervisor.Interceptor?.Invoke(this, _step) ?? _step)(this, token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failure = e;
        }
        current.Value = null; // work that the step has left running does not speak for the next one
        failure = Interlocked.Exchange(ref _interruption, null) ?? failure;
        _hang.StepEnded(succeeded: failure is null);
        if (!_isStopped)
            _log.StepEnded(failure);
        if (failure is null && next.IsDone)
            Stop();
        EndStep(next, failure);
        _stepped.Raise();
    }

    private CancellationToken BeginStep()
    {
        Pace.Begin();
        lock (_lock)
        {
            _isWoken = false;
            if (_cancel.IsCancellationRequested && !_isStopped)
                _cancel = new();
            return _cancel.Token;
        }
    }

    /// <summary>The timer is set before the job reports its pause, so a test that waits for idleness can then advance the clock.</summary>
    private void EndStep(NextRun next, Exception? failure)
    {
        lock (_lock)
        {
            (_failures, Progress.Fault) = (failure is null ? 0 : _failures + 1, failure);
            var pause = failure is not null ? Options.Backoff.After(_failures) : _isWoken ? TimeSpan.Zero : next.Delay;
            var continues = !_isStopped && !TryPause(pause);
            if (failure is not null)
                Progress.Fail(failure);
            else if (next.Reason is { } reason)
                Progress.Block(reason, isRetrying: continues);
            else if (continues)
                Progress.Advance();
            else
                Progress.Idle(hasSucceeded: true);
            _isRunning = continues;
            if (!continues)
                return;
        }
        _supervisor.Scheduler.Queue(this);
    }

    /// <returns>False if the pause is already over.</returns>
    private bool TryPause(TimeSpan pause)
    {
        if (pause <= TimeSpan.Zero)
            return pause == Timeout.InfiniteTimeSpan;
        _timer = _time.CreateTimer(
            static job => ((Job)job!).RunNow(), this, pause < s_longestPause ? pause : s_longestPause, Timeout.InfiniteTimeSpan);
        return true;
    }

    /// <summary>Fails the running step, or else the next one.</summary>
    private void Interrupt(Exception why)
    {
        Interlocked.CompareExchange(ref _interruption, why, null);
        _ = CancelAsync(_cancel);
        Wake();
    }

    private async Task ObserveAsync(Task work)
    {
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (work.Exception?.InnerException is { } error && !_isStopped)
            Interrupt(error);
    }

    private async Task CancelAsync(CancellationTokenSource source) =>
        await _supervisor.Scheduler.CancelAsync(source).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
