#pragma warning disable RS0030 // what is banned elsewhere is wrapped here

namespace Daybook.Scheduling;

/// <summary>Controls which threads run Daybook's work, as <see cref="TimeProvider"/> controls its time.</summary>
/// <remarks>
/// Every wait inside Daybook is completed by work queued here, so a single-threaded scheduler runs a whole book on one thread. An
/// <c>await</c> with <c>ConfigureAwait(false)</c> continues on the thread that completes what it waits for. So wait for a
/// <see cref="Promise{T}"/>, a <see cref="Signal"/>, an <see cref="AsyncLock"/> or a timer of the injected <see cref="TimeProvider"/>:
/// these complete on a thread of the scheduler. Avoid anything that continues on the thread pool: <c>Task.Run</c>, <c>Task.Yield</c>,
/// <see cref="SemaphoreSlim"/>, <see cref="TaskCreationOptions.RunContinuationsAsynchronously"/>, and a <see cref="Task"/> that several
/// callers await directly.
/// </remarks>
public abstract class Scheduler
{
    /// <summary>The default scheduler, which uses the .NET thread pool.</summary>
    public static Scheduler ThreadPool { get; } = new PoolScheduler();

    /// <summary>Queues a work item to run on this scheduler. It never runs synchronously inside this call.</summary>
    /// <param name="work">Must not throw.</param>
    /// <param name="preferLocal">True for what should run on this thread next, if it can, because it uses the same data.</param>
    public abstract void Queue(IThreadPoolWorkItem work, bool preferLocal = false);

    /// <summary>Runs work after the other work that is queued, and after what that queues, for a limited time. A sender that flushes
    /// here makes few large calls when the process is busy, and does not wait when it is idle.</summary>
    internal virtual void QueueWhenIdle(IThreadPoolWorkItem work) => Queue(work);

    /// <summary>The clock for a wait that must end even if a test has stopped the book's clock. Only a simulation, which has its own
    /// scheduler, also advances that clock.</summary>
    internal TimeProvider RunningClock(TimeProvider time) => ReferenceEquals(this, ThreadPool) ? TimeProvider.System : time;

    /// <summary>Creates a random number generator. A test scheduler can override this to return a seeded one.</summary>
    /// <remarks>The scheduler supplies it because a repeatable run needs both the same order of work and the same random numbers.</remarks>
    public virtual Random NewRandom() => new();

    /// <summary>Creates a random <c>Guid</c>. Unlike <c>Guid.NewGuid</c>, it gives repeatable values in a simulation.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        NewRandom().NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>Like <c>Task.Yield</c>, but the code after the <c>await</c> runs on this scheduler.</summary>
    /// <remarks>An async method that starts by awaiting it runs in the background.</remarks>
    public ValueTask YieldAsync() => new(new YieldSource(this, whenIdle: false), 0);

    /// <summary>The same, by <see cref="QueueWhenIdle"/>.</summary>
    internal ValueTask YieldUntilIdleAsync() => new(new YieldSource(this, whenIdle: true), 0);

    /// <summary>Waits for the given time, and continues on this scheduler.</summary>
    /// <remarks>Unlike <c>Task.Delay</c>, it does not switch to the thread pool when it is cancelled.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled before.</exception>
    public async Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(time);
        var over = new Promise<bool>(this);
        using var timer = time.CreateTimer(static promise => ((Promise<bool>)promise!).TrySetResult(true), over, delay,
            Timeout.InfiniteTimeSpan);
        using var cancelling = cancellationToken.UnsafeRegister(
            static (promise, token) => ((Promise<bool>)promise!).TrySetException(new OperationCanceledException(token)), over);
        await over.Task.ConfigureAwait(false);
    }

    /// <summary>Runs a function as a separate work item, so that blocking work such as disk I/O does not block the caller.</summary>
    /// <returns>What the work returns, or its error.</returns>
    public async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        await YieldAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return work();
    }

    /// <summary>
    /// Like <c>CancellationTokenSource.CancelAsync</c>, but lets the scheduler choose the thread that runs the cancellation callbacks.
    /// </summary>
    /// <remarks>
    /// The token is cancelled when this returns. Its callbacks run on a scheduler thread, and do not block the caller if the scheduler has
    /// other threads.
    /// </remarks>
    /// <returns>Completes when the callbacks have run; fails with what they threw.</returns>
    public virtual Task CancelAsync(CancellationTokenSource source)
    {
        ArgumentNullException.ThrowIfNull(source);
        try
        {
            source.Cancel();
            return Task.CompletedTask;
        }
        catch (AggregateException failed)
        {
            return Task.FromException(failed);
        }
    }

    private sealed class PoolScheduler : Scheduler
    {
        private readonly IdleWork _idle;

        public PoolScheduler() =>
            _idle = new IdleWork(this, static () => System.Threading.ThreadPool.PendingWorkItemCount > 0, TimeProvider.System);

        public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) =>
            System.Threading.ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal);

        internal override void QueueWhenIdle(IThreadPoolWorkItem work) => _idle.Add(work);

        public override Task CancelAsync(CancellationTokenSource source)
        {
            ArgumentNullException.ThrowIfNull(source);
            return source.CancelAsync();
        }
    }
}
