using System.Runtime.CompilerServices;
using Daybook.Scheduling;

#pragma warning disable RS0030 // this is a scheduler

namespace Daybook.Projections;

/// <summary>
/// Runs work that may block, on as many threads as that takes. Threads are called one at a time, so a burst of short work needs few. An
/// idle thread ends after a few seconds.
/// </summary>
internal sealed class SpareThreads : Scheduler
{
    private static readonly TimeSpan s_longestIdle = TimeSpan.FromSeconds(5);

    private readonly Queue<IThreadPoolWorkItem> _queue = [];
    private int _idle;
    private bool _isThreadCalled;

    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false)
    {
        lock (_queue)
        {
            _queue.Enqueue(work);
            CallThread();
        }
    }

    private void CallThread()
    {
        if (_isThreadCalled || _queue.Count == 0)
            return;
        try
        {
            if (_idle > 0)
                Monitor.Pulse(_queue);
            else
                new Thread(Run) { IsBackground = true, Name = "Daybook consumer" }.UnsafeStart();
            _isThreadCalled = true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException) // the process has reached its limit of threads
        {
            while (_queue.TryDequeue(out var work))
                ThreadPool.Queue(work);
        }
    }

    private void Run()
    {
        var isNew = true;
        while (RunNext(isNew))
            isNew = false;
    }

    /// <summary>Not inlined, so that an idle thread holds no reference to a plugin's code.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool RunNext(bool isNew)
    {
        IThreadPoolWorkItem? work;
        lock (_queue)
        {
            _isThreadCalled &= !isNew;
            for (var mayWait = true; !_queue.TryDequeue(out work); _isThreadCalled = false)
            {
                if (!mayWait)
                    return false;
                _idle++;
                mayWait = Monitor.Wait(_queue, s_longestIdle);
                _idle--;
            }
            CallThread();
        }
        work.Execute();
        return true;
    }
}
