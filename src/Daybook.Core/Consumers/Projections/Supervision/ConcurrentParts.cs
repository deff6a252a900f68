using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;

namespace Daybook.Projections;

/// <summary>
/// Runs the independent parts of one computation on the calling thread and on helpers. The helpers of a process are
/// <see cref="SpareThreads"/>, at most half as many as its cores, so slow parts leave the thread pool and the other cores to commands. The
/// caller takes every part that no helper has begun, so it never waits for a thread to become free.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The event has no wait handle, and a helper may still be setting it.")]
internal sealed class ConcurrentParts : IThreadPoolWorkItem
{
    /// <summary>Fewer events are not worth waking a thread.</summary>
    private const int LeastEvents = 64;

    /// <summary>With several parts each, a thread that starts late or is preempted delays the end only a little.</summary>
    private const int PartsPerThread = 4;

    private static int s_helpers;

    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly ManualResetEventSlim _ended = new();
    private readonly ExceptionDispatchInfo?[] _errors;
    private readonly Action<int> _run;
    private int _taken;
    private int _unfinished;

    private ConcurrentParts(int count, Action<int> run)
    {
        _errors = new ExceptionDispatchInfo?[count];
        _run = run;
        _unfinished = count;
    }

    /// <summary>Into how many parts to split the work for a number of events; at least 1.</summary>
    public static int CountFor(int events) => Math.Clamp(events / LeastEvents, 1, PartsPerThread * (ConsumerThreads.PoolShare + 1));

    /// <summary>Returns when all parts have ended. If some have failed, it throws the exception of the one with the lowest number.
    /// </summary>
    /// <param name="count">The number of parts; at least 1.</param>
    /// <param name="run">Runs the part with a number, from 0.</param>
    public static void Run(int count, Action<int> run)
    {
        var parts = new ConcurrentParts(count, run);
        for (var threads = 1; threads < count && TryReserveHelper(); threads++)
            ConsumerThreads.Spare.Queue(parts);
        parts.RunUntaken();
        parts._ended.Wait();
        Array.Find(parts._errors, static error => error is not null)?.Throw();
    }

    void IThreadPoolWorkItem.Execute()
    {
        if (_context is null)
            RunUntaken();
        else
            ExecutionContext.Run(_context, static parts => ((ConcurrentParts)parts!).RunUntaken(), this);
        Interlocked.Decrement(ref s_helpers);
    }

    private static bool TryReserveHelper()
    {
        if (Interlocked.Increment(ref s_helpers) <= ConsumerThreads.PoolShare)
            return true;
        Interlocked.Decrement(ref s_helpers);
        return false;
    }

    private void RunUntaken()
    {
        for (var part = TakeNext(); part < _errors.Length; part = TakeNext())
        {
            try
            {
                _run(part);
            }
            catch (Exception error)
            {
                _errors[part] = ExceptionDispatchInfo.Capture(error);
            }
            if (Interlocked.Decrement(ref _unfinished) == 0)
                _ended.Set();
        }
    }

    private int TakeNext() => Interlocked.Increment(ref _taken) - 1;
}
