namespace Daybook.Core.Partition;

/// <summary>Gives a partition a turn after a while, as long as it waits for another. An idle partition has none.</summary>
internal sealed class TickTimer(TimeProvider time, TimeSpan after, Action tick) : IDisposable
{
    private ITimer? _timer;
    private int _isArmed;

    public void Arm()
    {
        if (Interlocked.Exchange(ref _isArmed, 1) != 0)
            return;
        _timer ??= time.CreateTimer(_ => Elapsed(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(after, Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => _timer?.Dispose();

    private void Elapsed()
    {
        Volatile.Write(ref _isArmed, 0);
        tick();
    }
}
