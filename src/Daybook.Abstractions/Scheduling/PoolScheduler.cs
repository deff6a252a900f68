namespace Daybook.Scheduling;

/// <summary>Runs work on the thread pool of the process.</summary>
internal sealed class PoolScheduler : Scheduler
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
