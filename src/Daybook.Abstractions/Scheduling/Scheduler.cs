#pragma warning disable RS0030 // what is banned elsewhere is wrapped here

namespace Daybook.Scheduling;

/// <summary>
/// Decides on which thread work goes on, as <see cref="TimeProvider"/> decides what time it is. Everything that waits inside Daybook is
/// completed by work that was queued here. Under a scheduler with one thread, a whole book therefore runs on that thread.
/// </summary>
/// <remarks>
/// An <c>await</c> with <c>ConfigureAwait(false)</c> continues on the thread that completes what it waits for. So wait for a
/// <see cref="Promise{T}"/>, a <see cref="Signal"/>, an <see cref="AsyncLock"/> or a timer of the injected <see cref="TimeProvider"/>:
/// these complete on a thread of the scheduler. What continues on the thread pool by itself would leave it: <c>Task.Run</c>,
/// <c>Task.Yield</c>, <see cref="SemaphoreSlim"/>, <see cref="TaskCreationOptions.RunContinuationsAsynchronously"/>, and a
/// <see cref="Task"/> that several callers await directly.
/// </remarks>
public abstract class Scheduler
{
    /// <summary>The threads of the process's pool; the default everywhere.</summary>
    public static Scheduler ThreadPool { get; } = new PoolScheduler();

    /// <summary>Runs work soon, never inside this call.</summary>
    /// <param name="work">Must not throw.</param>
    /// <param name="preferLocal">True for what should run on this thread next, if it can, because it uses the same data.</param>
    public abstract void Queue(IThreadPoolWorkItem work, bool preferLocal = false);

    /// <summary>Runs work after the other work that is queued, and after what that queues, for a limited time. A sender that flushes
    /// here makes few large calls when the process is busy, and does not wait when it is idle.</summary>
    internal virtual void QueueWhenIdle(IThreadPoolWorkItem work) => Queue(work);

    /// <summary>The clock for a wait that must end even if a test has stopped the book's clock. Only a simulation, which has its own
    /// scheduler, also advances that clock.</summary>
    internal TimeProvider RunningClock(TimeProvider time) => ReferenceEquals(this, ThreadPool) ? TimeProvider.System : time;

    /// <summary>Makes a source of random numbers. They come from here, since a run repeats only if both its order and its numbers
    /// do.</summary>
    public virtual Random NewRandom() => new();

    /// <summary>The same for options that have their own <see cref="Random"/>, which then provides the seed.</summary>
    internal Random NewRandom(Random? seeds)
    {
        if (seeds is null)
            return NewRandom();
        lock (seeds)
            return new Random(seeds.Next());
    }

    /// <summary>Makes an id that nothing else has, out of random numbers.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        NewRandom().NextBytes(bytes);
        return new Guid(bytes);
    }

    /// <summary>Lets the caller go, and continues as work of its own. An async method that begins with it runs in the background.</summary>
    public ValueTask YieldAsync() => new(new YieldSource(this, whenIdle: false), 0);

    /// <summary>The same, by <see cref="QueueWhenIdle"/>.</summary>
    internal ValueTask YieldUntilIdleAsync() => new(new YieldSource(this, whenIdle: true), 0);

    /// <summary>Waits for a time. <c>Task.Delay</c> continues on the thread pool when it is cancelled; this does not.</summary>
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

    /// <summary>Runs work that the caller must not wait for on its own thread, such as what blocks on a device.</summary>
    /// <returns>What the work returns, or its error.</returns>
    public async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        await YieldAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return work();
    }

    /// <summary>Cancels a source. Its token is cancelled when this returns; the callbacks run on a thread of the scheduler,
    /// and never hold up one that has others.</summary>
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
