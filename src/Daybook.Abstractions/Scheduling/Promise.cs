#pragma warning disable RS0030 // what is banned elsewhere is wrapped here

namespace Daybook.Scheduling;

/// <summary>
/// A thread-safe <c>TaskCompletionSource</c> that resumes the awaiting code on a given <see cref="Scheduler"/>, rather than inside the call
/// that sets the result.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
public class Promise<T> : TaskCompletionSource<T>
{
    private readonly Scheduler? _scheduler;
    private int _settled;

    /// <summary>Creates a task completion source that resumes the awaiting code on the given scheduler.</summary>
    /// <param name="scheduler">The scheduler that runs the waiter's continuation.</param>
    public Promise(Scheduler scheduler)
        : base(IsThreadPool(scheduler) ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None) =>
        _scheduler = IsThreadPool(scheduler) ? null : scheduler; // tasks continue on the thread pool by themselves

    /// <summary>Whether the task's result or exception has been set.</summary>
    public bool IsSettled => _scheduler is null ? Task.IsCompleted : Volatile.Read(ref _settled) != 0;

    /// <summary>Completes the task with a result. Returns false if a result or exception was already set.</summary>
    /// <returns>False when the promise was settled already.</returns>
    public new bool TrySetResult(T result) => _scheduler is null ? base.TrySetResult(result) : SettleLater(result, null);

    /// <summary>Fails the task with an exception. An <see cref="OperationCanceledException"/> cancels it instead.</summary>
    /// <returns>False when the promise was settled already.</returns>
    public new bool TrySetException(Exception error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return _scheduler is null ? Fail(error) : SettleLater(default!, error);
    }

    private static bool IsThreadPool(Scheduler scheduler)
    {
        ArgumentNullException.ThrowIfNull(scheduler);
        return ReferenceEquals(scheduler, Scheduler.ThreadPool);
    }

    private bool SettleLater(T result, Exception? error)
    {
        if (Interlocked.Exchange(ref _settled, 1) != 0)
            return false;
        _scheduler!.Queue(new Settlement(this, result, error), preferLocal: true);
        return true;
    }

    private bool Succeed(T result) => base.TrySetResult(result);

    private bool Fail(Exception error)
    {
        var isFirst = error is OperationCanceledException cancelled ? TrySetCanceled(cancelled.CancellationToken)
            : base.TrySetException(error);
        _ = Task.Exception; // observed: the caller may have stopped waiting
        return isFirst;
    }

    /// <summary>Completes the task on a thread of the scheduler, where the waiting caller then continues.</summary>
    private sealed class Settlement(Promise<T> promise, T result, Exception? error) : IThreadPoolWorkItem
    {
        public void Execute() => _ = error is null ? promise.Succeed(result) : promise.Fail(error);
    }
}
