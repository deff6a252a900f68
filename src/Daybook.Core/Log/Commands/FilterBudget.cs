namespace Daybook.Core.Log;

/// <summary>The memory for filters that the partitions of a book share in one process. Safe for many threads.</summary>
/// <param name="bytes">The budget.</param>
internal sealed class FilterBudget(long bytes)
{
    private long _wanted;

    public bool IsExceeded => Volatile.Read(ref _wanted) > bytes;

    /// <summary>Changes what a partition asks for.</summary>
    /// <returns>What it may use: all of it, or the same fraction as every other partition.</returns>
    public long Claim(long before, long wanted) => Interlocked.Add(ref _wanted, wanted - before) is var all && all <= bytes
        ? wanted
        : (long)((Int128)wanted * bytes / all);
}
