using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Keeps consumers that block from exhausting the thread pool. Only a few pool threads may be inside their code at a time; further calls
/// start on <see cref="SpareThreads"/>. A call counts until it returns or first awaits. The state is static because the pool is.
/// </summary>
internal static class ConsumerThreads
{
    public static readonly int PoolShare = Math.Max(1, Environment.ProcessorCount / 2);

    private static int s_inPool;

    public static SpareThreads Spare { get; } = new();

    /// <summary>Makes a call that may block. Under a custom scheduler, it stays on the current thread.</summary>
    public static ValueTask CallAsync(Scheduler scheduler, Func<ValueTask> call)
    {
        if (!ReferenceEquals(scheduler, Scheduler.ThreadPool))
            return call();
        try
        {
            return Interlocked.Increment(ref s_inPool) <= PoolShare ? call() : CallOnSpareAsync(call);
        }
        finally
        {
            Interlocked.Decrement(ref s_inPool);
        }
    }

    private static async ValueTask CallOnSpareAsync(Func<ValueTask> call)
    {
        await Spare.YieldAsync().ConfigureAwait(false);
        await call().ConfigureAwait(false);
    }
}
