using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>The memory for reading and merging runs of heads, which the partitions of a book share in one process. Safe for many
/// threads.</summary>
/// <param name="shares">The budgets.</param>
/// <param name="scheduler">Runs what waits.</param>
internal sealed class HeadMemory(PartitionShares shares, Scheduler scheduler)
{
    private const int LookupsAtOnce = 128;

    private readonly Lock _lock = new();
    private readonly Queue<(KeyPage?[] Pages, int Slot, int Bytes)> _cached = [];
    private long _bytes;
    private long _mostBytes = shares.KeyPageBytes;

    public Scheduler Scheduler => scheduler;

    public FilterBudget Filters { get; } = new(shares.FilterBytes);

    public long PageBytes => Volatile.Read(ref _bytes);

    /// <summary>Bounds the entries that are being read.</summary>
    public AsyncLock Lookups { get; } = new(scheduler, LookupsAtOnce);

    /// <summary>A large merge holds the filter of its new run, so there is one at a time.</summary>
    public AsyncLock LargeMerge { get; } = new(scheduler);

    /// <summary>For a tool that works on a stored book.</summary>
    public static HeadMemory Default(Scheduler scheduler) => ForAllPartitions(new DaybookOptions(), scheduler);

    /// <summary>For a tool that works on all partitions of a book at once.</summary>
    public static HeadMemory ForAllPartitions(DaybookOptions options, Scheduler scheduler) =>
        new(MemoryShares.Of(options).For(options.Partitions), scheduler);

    /// <summary>Adopts other budgets. The partitions drop the filters that no longer fit at their next tick.</summary>
    public void Resize(PartitionShares changed)
    {
        Filters.Limit = changed.FilterBytes;
        lock (_lock)
        {
            _mostBytes = changed.KeyPageBytes;
            Evict();
        }
    }

    /// <summary>Puts a page into a slot, and empties the slots of the oldest if there are too many.</summary>
    public void Cache(KeyPage?[] pages, int slot, KeyPage page)
    {
        lock (_lock)
        {
            Volatile.Write(ref pages[slot], page);
            _cached.Enqueue((pages, slot, page.Bytes));
            _bytes += page.Bytes;
            Evict();
        }
    }

    private void Evict()
    {
        for (; _bytes > _mostBytes && _cached.TryDequeue(out var oldest); _bytes -= oldest.Bytes)
            oldest.Pages[oldest.Slot] = null;
    }
}
