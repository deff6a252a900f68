using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Runs the independent parts of one computation on the calling thread and on helpers. The helpers of a process are
/// <see cref="SpareThreads"/>, at most half as many as its cores, so slow parts leave the thread pool and the other cores to commands. The
/// caller takes every part that no helper has begun, so it never waits for a thread to become free.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The event has no wait handle, and a helper may still be setting it.")]
internal sealed class ConcurrentParts(int count, Action<int> run) : IThreadPoolWorkItem
{
    private static int s_helpers;

    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly ManualResetEventSlim _ended = new();
    private readonly ExceptionDispatchInfo?[] _errors = new ExceptionDispatchInfo?[count];
    private int _taken;
    private int _unfinished = count;

    public static IPartRunner Runner { get; } = new OnSpareThreads();

    /// <inheritdoc cref="IPartRunner.Run"/>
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
                run(part);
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

    private sealed class OnSpareThreads : IPartRunner
    {
        public int Helpers => ConsumerThreads.PoolShare;

        void IPartRunner.Run(int count, Action<int> run) => Run(count, run);
    }
}
