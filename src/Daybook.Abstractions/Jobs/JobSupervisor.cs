using System.Collections.Immutable;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Jobs;

/// <summary>
/// Runs background work as jobs, and owns their waking, backoff, logging and stopping. Supervisors form a tree: a part with its own
/// lifetime, such as a store, has its own, and the book's supervisor includes it in its status.
/// </summary>
internal sealed class JobSupervisor(Scheduler scheduler, TimeProvider time, ILogger? logger = null) : IThreadPoolWorkItem, IAsyncDisposable
{
    public const string LogCategory = "Daybook.Jobs";

    private readonly Lock _lock = new();
    private readonly Signal _changed = new(scheduler);
    private ImmutableArray<Job> _jobs = [];
    private ImmutableArray<Job> _ending = [];
    private ImmutableArray<JobSupervisor> _children = [];
    private ImmutableArray<JobSupervisor> _parents = [];
    private ITimer? _watchdog;
    private long _changes;
    private bool _isDisposed;

    public Scheduler Scheduler => scheduler;

    public TimeProvider Time => time;

    public ILogger Logger { get; } = SafeLogger.Of(logger);

    /// <summary>Wraps each step in this tree, for tests that inject faults.</summary>
    public Func<Job, JobStep, JobStep>? Interceptor
    {
        get => field ?? (_parents is [var parent, ..] ? parent.Interceptor : null);
        set;
    }

    /// <summary>Whether disposing it also waits for the steps of jobs that were stopped before.</summary>
    public bool IsScope { private get; init; }

    /// <summary>The jobs of this tree. Several parts may include one supervisor.</summary>
    public IEnumerable<Job> All => _jobs.Concat(_children.SelectMany(child => child.All)).Distinct();

    public IReadOnlyList<JobStatus> Status() => [.. All.Select(job => job.Status())];

    /// <summary>Starts a job. Its first step never runs inside this call.</summary>
    /// <param name="options">Its name and schedule.</param>
    /// <param name="step">Its work.</param>
    /// <param name="lifetime">Stops it, for example at the end of an ownership.</param>
    public Job Start(JobOptions options, JobStep step, CancellationToken lifetime = default)
    {
        var job = new Job(this, options, step);
        lock (_lock)
        {
            lifetime = _isDisposed ? new(canceled: true) : lifetime;
            _jobs = _jobs.Add(job);
            _watchdog ??= scheduler.RunningClock(time).CreateTimer(
                _ => scheduler.Queue(this), null, HangDetector.Interval, Timeout.InfiniteTimeSpan);
        }
        job.Start(lifetime);
        return job;
    }

    /// <summary>Starts a job that ends with its first success.</summary>
    public Job StartOnce(JobOptions options, Func<Job, CancellationToken, Task> work, CancellationToken lifetime = default) => Start(
        options,
        async (job, token) =>
        {
            await work(job, token).ConfigureAwait(false);
            return NextRun.Done;
        },
        lifetime);

    /// <summary>Creates a child, for jobs that stop together. The caller disposes it.</summary>
    public JobSupervisor NewScope() => Include(new JobSupervisor(scheduler, time, Logger) { IsScope = true });

    /// <summary>Adds another supervisor to this tree, until either is disposed.</summary>
    public JobSupervisor Include(JobSupervisor child)
    {
        ImmutableInterlocked.Update(ref child._parents, parents => parents.Remove(this).Add(this));
        ImmutableInterlocked.Update(ref _children, children => children.Remove(child).Add(child));
        return child;
    }

    /// <summary>Includes the jobs of a store, sink or network, if it has any.</summary>
    public T IncludeJobsOf<T>(T part)
    {
        if (part is IHasJobs working)
            Include(working.Jobs);
        return part;
    }

    /// <summary>Waits until no job has work. Work that is scheduled for later does not count.</summary>
    public ValueTask IdleAsync(CancellationToken cancellationToken = default) => AllAsync(job => job.Progress.IsIdle, cancellationToken);

    /// <summary>The same for some of the jobs.</summary>
    public ValueTask IdleAsync(Func<Job, bool> isAwaited, CancellationToken cancellationToken) =>
        AllAsync(job => !isAwaited(job) || job.Progress.IsIdle, cancellationToken);

    /// <summary>Waits until every job is idle, blocked or backing off.</summary>
    public ValueTask SettledAsync(CancellationToken cancellationToken = default) =>
        AllAsync(job => !job.Progress.IsActive, cancellationToken);

    /// <summary>Cancels its own jobs, waits for them, and leaves the tree.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
            _isDisposed = true;
        await Task.WhenAll(_jobs.Reverse().Union(_ending).Select(job => job.DisposeAsync().AsTask())).ConfigureAwait(false);
        foreach (var parent in _parents)
            ImmutableInterlocked.Update(ref parent._children, children => children.Remove(this));
        foreach (var child in _children)
            ImmutableInterlocked.Update(ref child._parents, parents => parents.Remove(this));
        _children = [];
        Changed();
    }

    internal void Changed()
    {
        Interlocked.Increment(ref _changes);
        _changed.Raise();
        foreach (var parent in _parents)
            parent.Changed();
    }

    internal void Remove(Job job)
    {
        lock (_lock)
        {
            _ending = IsScope ? _ending.Add(job).RemoveAll(each => !each.IsRunning) : [];
            _jobs = _jobs.Remove(job);
            if (_jobs.IsEmpty)
                Interlocked.Exchange(ref _watchdog, null)?.Dispose();
        }
        Changed();
    }

    /// <summary>A job may hand work to one that was already checked, so a check counts only if nothing changed during it.</summary>
    private ValueTask AllAsync(Func<Job, bool> holds, CancellationToken cancellationToken) => _changed.WaitForAsync(
        () => Interlocked.Read(ref _changes) is var before && All.All(holds) && Interlocked.Read(ref _changes) == before,
        cancellationToken);

    /// <summary>A tick of the watchdog. Each sets the next, so a scenario that advances its clock by a year causes only one.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        foreach (var job in _jobs)
            job.Inspect();
        lock (_lock)
            _watchdog?.Change(HangDetector.Interval, Timeout.InfiniteTimeSpan);
        Changed();
    }
}

/// <summary>A store, sink or network with background work. A book includes its jobs when it opens it.</summary>
internal interface IHasJobs
{
    JobSupervisor Jobs { get; }
}
