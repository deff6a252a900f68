using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Counts the commands in flight whose replies are going to wait. Runners hold their next read for them briefly, so that a round serves
/// many replies instead of the first few. A lone command is never held. Safe for many threads.
/// </summary>
internal sealed class ExpectedWaits(Scheduler scheduler, TimeProvider time)
{
    public static readonly TimeSpan LongestHold = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private Promise<bool>? _hold;
    private ITimer? _timer;
    private long _generation;
    private int _count;

    /// <returns>The argument for <see cref="Remove"/>.</returns>
    public long Add()
    {
        lock (_lock)
        {
            _count++;
            return _generation;
        }
    }

    public void Remove(long generation)
    {
        lock (_lock)
        {
            if (generation != _generation || --_count > 0)
                return;
        }
        Release();
    }

    /// <summary>Completes when none is in flight, at <see cref="Release"/>, or after <see cref="LongestHold"/>.</summary>
    public Task HoldAsync()
    {
        lock (_lock)
        {
            if (_count == 0)
                return Task.CompletedTask;
            _timer ??= time.CreateTimer(static self => ((ExpectedWaits)self!).GiveUp(), this, LongestHold, Timeout.InfiniteTimeSpan);
            return (_hold ??= new(scheduler)).Task;
        }
    }

    public void Release()
    {
        Promise<bool>? hold;
        lock (_lock)
        {
            _timer?.Dispose();
            (hold, _hold, _timer) = (_hold, null, null);
        }
        hold?.TrySetResult(true);
    }

    /// <summary>Forgets the commands in flight, so that a slow one delays only one round.</summary>
    private void GiveUp()
    {
        lock (_lock)
            (_count, _generation) = (0, _generation + 1);
        Release();
    }
}
