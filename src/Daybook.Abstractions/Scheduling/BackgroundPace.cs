namespace Daybook.Scheduling;

/// <summary>Throttles background work, so that most of the disk, the network and a processor are left to others.</summary>
/// <param name="scheduler">Continues the work.</param>
/// <param name="time">The clock.</param>
/// <param name="heartbeat">Is called before and after each rest.</param>
internal sealed class BackgroundPace(Scheduler scheduler, TimeProvider time, Action? heartbeat = null)
{
    private static readonly TimeSpan s_longestRest = TimeSpan.FromSeconds(20);

    private long _rested;

    /// <summary>Work begins now.</summary>
    public void Begin() => _rested = time.GetTimestamp();

    /// <summary>Rests for three times as long as the work took, so that it has a quarter of the time. The rest is limited, so that it never
    /// looks like a stuck job.</summary>
    public async ValueTask RestAsync(CancellationToken cancellationToken)
    {
        heartbeat?.Invoke();
        if (time.GetElapsedTime(_rested) is var worked && worked > TimeSpan.Zero)
            await scheduler.DelayAsync(3 * worked < s_longestRest ? 3 * worked : s_longestRest, time,
                cancellationToken).ConfigureAwait(false);
        heartbeat?.Invoke();
        Begin();
    }
}
