namespace Daybook.Postgres.Tests.Coordination;

/// <summary>A monotonic clock that moves only when a test moves it. Its timers are the system's.</summary>
internal sealed class SettableClock : TimeProvider
{
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    internal void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
}

/// <summary>A monotonic clock on which the lease of another process expires within moments. Its timers are the system's.</summary>
internal sealed class RacingClock : TimeProvider
{
    public override long TimestampFrequency => base.TimestampFrequency / 1000;
}
