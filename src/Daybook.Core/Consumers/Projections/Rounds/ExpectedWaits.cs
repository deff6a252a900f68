using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Counts the commands whose replies wait. Runners hold their next read briefly until a third of them has been decided, so that a round
/// serves many replies while the journal commits the rest. A lone command is never held. Safe for many threads.
/// </summary>
internal sealed class ExpectedWaits(Scheduler scheduler, TimeProvider time)
{
    public static readonly TimeSpan LongestHold = TimeSpan.FromMilliseconds(10);

    /// <summary>Fewer callers are not expected back: all of them may be waiting for the next round.</summary>
    private const int ManyCallers = 16;

    private readonly Lock _lock = new();
    private Promise<bool>? _hold;
    private ITimer? _timer;
    private long _generation;
    private int _inFlight;
    private int _decided; // since the last round closed
    private (int Callers, long At) _lastRound;

    /// <summary>The callers of the last round count as well, because busy clients send again as soon as they have their replies.</summary>
    private bool IsWorthARound => 3 * _decided >= Math.Max(_inFlight + _decided, RecentCallers);

    private int RecentCallers =>
        _lastRound.Callers >= ManyCallers && time.GetElapsedTime(_lastRound.At) < 2 * LongestHold ? _lastRound.Callers : 0;

    /// <returns>The argument for <see cref="Remove"/>.</returns>
    public long Add()
    {
        lock (_lock)
        {
            _inFlight++;
            return _generation;
        }
    }

    public void Remove(long generation)
    {
        lock (_lock)
        {
            _inFlight -= generation == _generation ? 1 : 0;
            _decided++;
            if (_hold is null || !IsWorthARound)
                return;
        }
        Release();
    }

    /// <summary>Completes when enough commands are decided, at <see cref="Release"/>, or after <see cref="LongestHold"/>.</summary>
    public Task HoldAsync()
    {
        lock (_lock)
        {
            if (IsWorthARound)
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

    public void RoundClosed()
    {
        lock (_lock)
            (_lastRound, _decided) = ((_inFlight + _decided, time.GetTimestamp()), 0);
    }

    /// <summary>Forgets the commands in flight, so that a slow one delays only one round.</summary>
    private void GiveUp()
    {
        lock (_lock)
            (_inFlight, _lastRound, _generation) = (0, default, _generation + 1);
        Release();
    }
}
