namespace Daybook.Core.Log;

/// <summary>
/// Bloom filters of the random ids that all partitions of this process have written to runs. A new id would otherwise miss the processor's
/// cache once for each run of each partition. They are only a shortcut, so they take memory that the filters of the runs leave, and are
/// never stored. Safe for many threads.
/// </summary>
internal sealed class CommonFilters
{
    private const int MostFilters = 4;
    private const int Growth = 4;
    private const int MostGrowth = 16;

    private readonly Lock _lock = new();
    private readonly List<CommonFilter> _filters = [];
    private readonly FilterBudget _budget;
    private readonly int _firstBytes;

    /// <param name="budget">The memory for filters.</param>
    /// <param name="firstBytes">The size of the first filter. Later ones are larger.</param>
    public CommonFilters(FilterBudget budget, int firstBytes = 2 << 20)
    {
        _budget = budget;
        _firstBytes = firstBytes;
        budget.OnShortage(Clear);
    }

    /// <summary>The filter for the ids of a new run; null if the budget has no room.</summary>
    public CommonFilter? Newest()
    {
        lock (_lock)
        {
            if (_filters is [.., { IsFull: false } newest])
                return newest;
            if (_filters.Count == MostFilters)
                DropOldest();
            var bytes = _filters is [.., var full] ? Math.Min(full.Bytes * Growth, _firstBytes * MostGrowth) : _firstBytes;
            while (bytes >= _firstBytes && !_budget.HasRoomFor(2L * bytes))
                bytes /= Growth;
            if (bytes < _firstBytes)
                return null;
            _budget.Borrow(bytes);
            _filters.Add(new CommonFilter(bytes));
            return _filters[^1];
        }
    }

    /// <summary>Gives their memory back to the budget.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            while (_filters.Count > 0)
                DropOldest();
        }
    }

    private void DropOldest()
    {
        _filters[0].Drop();
        _budget.Borrow(-_filters[0].Bytes);
        _filters.RemoveAt(0);
    }
}

/// <summary>One of the <see cref="CommonFilters"/>. It may be read while ids are added, because bits are only set.</summary>
internal sealed class CommonFilter(int bytes)
{
    /// <summary>A false hit costs only the probes of the runs' own filters, so one in a hundred is acceptable.</summary>
    private const int BitsPerId = 10;

    private readonly Lock _adding = new();
    private volatile RunFilter? _filter = new(bytes);
    private int _count;

    public int Bytes => bytes;

    public bool IsFull => Volatile.Read(ref _count) >= bytes / BitsPerId * 8;

    /// <summary>Whether it has lost its memory. It rules out no id then.</summary>
    public bool IsDropped => _filter is null;

    /// <summary>It needs no secret key: a client that chooses colliding ids only loses the shortcut.</summary>
    public static CommandKey KeyOf(CommandId id) => CommandKey.Of(id, key: 0);

    public void Prefetch(ulong hash) => _filter?.Prefetch(hash);

    public bool MayContain(ulong hash) => _filter?.MayContain(hash) != false;

    public void Add(ReadOnlySpan<ulong> hashes)
    {
        if (_filter is not { } filter)
            return;
        lock (_adding)
        {
            foreach (var hash in hashes)
                filter.Add(hash);
            _count += hashes.Length;
        }
    }

    public void Drop() => _filter = null;
}

/// <summary>Adds the random ids of one run to a <see cref="CommonFilter"/>, in groups, so that their cache misses overlap.</summary>
internal sealed class CommonFilterWriter(CommonFilters filters)
{
    private readonly ulong[] _hashes = new ulong[256];
    private CommonFilter? _filter;
    private bool _hasIds;
    private int _count;

    public void Add(CommandId id)
    {
        if (!_hasIds)
            _filter = filters.Newest();
        _hasIds = true;
        if (_count == _hashes.Length)
            Flush();
        _hashes[_count++] = CommonFilter.KeyOf(id).Hash;
    }

    /// <returns>See <see cref="OpenRun.Common"/>.</returns>
    public CommonFilter[]? End()
    {
        Flush();
        return !_hasIds ? [] : _filter is null ? null : [_filter];
    }

    private void Flush()
    {
        _filter?.Add(_hashes.AsSpan(0, _count));
        _count = 0;
    }
}
