using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Divides the budget among the partitions that this process owns, follows or is taking over, and again whenever one comes or goes
/// (docs/design/memory.md#partitions). Safe for many threads.
/// </summary>
internal sealed class ProcessMemory
{
    private readonly Lock _lock = new();
    private readonly MemoryShares _shares;
    private readonly Func<PartitionShares, PartitionLimits> _limits;
    private readonly int _partitions;
    private readonly bool _isSpread;
    private volatile Allotment _now;
    private int _held;

    /// <param name="shares">The budget.</param>
    /// <param name="limits">Makes the limits of a partition.</param>
    /// <param name="partitions">How many partitions the book has.</param>
    /// <param name="isSpread">Whether a process may own only some of them.</param>
    public ProcessMemory(MemoryShares shares, Func<PartitionShares, PartitionLimits> limits, int partitions, bool isSpread)
    {
        _shares = shares;
        _limits = limits;
        _partitions = partitions;
        _isSpread = isSpread;
        _now = AllotmentFor(isSpread ? 1 : partitions);
        ResizePool();
    }

    /// <summary>Raised after <see cref="Now"/> has changed, under a lock.</summary>
    public event Action? Changed;

    public Allotment Now => _now;

    /// <summary>
    /// For the replay of a journal. When one process of several fails, its partitions had at most twice the share that they get here.
    /// A replay with less would have to index commands and flush heads before the partition serves.
    /// </summary>
    public Allotment ForReplay => _isSpread ? AllotmentFor(Math.Max(1, _now.Shares.Partitions / 2)) : _now;

    public StatePool States { get; } = new();

    /// <summary>Counts a partition until the result is disposed, once.</summary>
    public IDisposable Hold()
    {
        Count(1);
        return new Held(this);
    }

    private void Count(int change)
    {
        lock (_lock)
        {
            _held += change;
            var partitions = Math.Clamp(_held, 1, _partitions); // a partition may be started again while it is still stopping
            if (!_isSpread || partitions == _now.Shares.Partitions)
                return;
            _now = AllotmentFor(partitions);
            ResizePool();
            Changed?.Invoke();
        }
    }

    private Allotment AllotmentFor(int partitions)
    {
        var shares = _shares.For(partitions);
        return new Allotment(shares, _limits(shares));
    }

    private void ResizePool()
    {
        if (_now.Limits.CachedBytes != long.MaxValue)
            States.Resize(_now.Limits.CachedBytes, _now.Shares.Partitions);
    }

    private sealed class Held(ProcessMemory memory) : IDisposable
    {
        public void Dispose() => memory.Count(-1);
    }
}

/// <summary>What each partition gets while the process has a certain number of them.</summary>
internal sealed record Allotment(PartitionShares Shares, PartitionLimits Limits);
