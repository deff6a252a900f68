using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Who holds how much of the memory budget of one open book. Caches keep to their own shares, and report their size. Batches, buffers and
/// queues take grants from the working share. Sizes are estimated from the data, never measured on the heap. Safe for many threads.
/// </summary>
/// <param name="budget">The whole budget, in bytes.</param>
/// <param name="workingBytes">The part of it that is for grants.</param>
/// <param name="scheduler">Runs what waiting callers do next.</param>
/// <param name="time">The book's clock.</param>
internal sealed class MemoryAccount(long budget, long workingBytes, Scheduler scheduler, TimeProvider time)
{
    private const long NoLimit = 1L << 50;

    private readonly Lock _lock = new();
    private readonly WorkingShare _working = new(workingBytes, scheduler, scheduler.RunningClock(time));
    private readonly Dictionary<string, MemoryHolder> _holders = new(StringComparer.Ordinal);
    private readonly HashSet<Cache> _caches = [];

    public long Budget => budget;

    public long WorkingBytes => _working.Size;

    /// <summary>An account for code that runs without an open book. It grants whatever is wanted, at once.</summary>
    public static MemoryAccount Unlimited() => new(NoLimit, NoLimit, Scheduler.ThreadPool, TimeProvider.System);

    /// <summary>The holder with a name, such as <c>timers</c>. Names become labels of a metric, so they must not come from data.</summary>
    public MemoryHolder Holder(string name)
    {
        lock (_lock)
            return _holders.TryGetValue(name, out var known) ? known : _holders[name] = new MemoryHolder(name, _working);
    }

    /// <summary>Lists a cache until the result is disposed. Caches with the same name are added up.</summary>
    /// <param name="name">As for <see cref="Holder"/>.</param>
    /// <param name="share">The limit that the cache enforces itself; <see cref="long.MaxValue"/> for none.</param>
    /// <param name="bytes">Its size now. Called only for a snapshot, on any thread.</param>
    public IDisposable AddCache(string name, long share, Func<long> bytes) => AddCache(name, () => share, bytes);

    /// <summary>The same for a share that changes.</summary>
    public IDisposable AddCache(string name, Func<long> share, Func<long> bytes)
    {
        var cache = new Cache(this, name, share, bytes);
        lock (_lock)
            _caches.Add(cache);
        return cache;
    }

    /// <summary>Who holds what, ordered by name.</summary>
    public IReadOnlyList<MemoryUse> Snapshot()
    {
        MemoryHolder[] holders;
        Cache[] caches;
        lock (_lock)
        {
            holders = [.. _holders.Values];
            caches = [.. _caches];
        }
        return [.. holders.Select(_working.UseOf).Concat(caches.Select(cache => cache.Use))
            .GroupBy(use => use.Holder, StringComparer.Ordinal)
            .Select(same => new MemoryUse(same.Key, same.Sum(u => u.Bytes), same.Sum(u => u.Share), same.Sum(u => u.Waiting)))
            .OrderBy(use => use.Holder, StringComparer.Ordinal)];
    }

    private sealed class Cache(MemoryAccount account, string name, Func<long> share, Func<long> bytes) : IDisposable
    {
        public MemoryUse Use => new(name, bytes(), Math.Min(share(), account.Budget), 0);

        public void Dispose()
        {
            lock (account._lock)
                account._caches.Remove(this);
        }
    }
}

/// <summary>One line of a <see cref="MemoryAccount"/>.</summary>
/// <param name="Holder">The name.</param>
/// <param name="Bytes">What it holds now.</param>
/// <param name="Share">The limit of a cache; 0 for a holder that takes from the working share.</param>
/// <param name="Waiting">How many of its requests wait for memory.</param>
internal sealed record MemoryUse(string Holder, long Bytes, long Share, int Waiting);
