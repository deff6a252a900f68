namespace Daybook.Scheduling;

/// <summary>Throttles background work, so that most of the disk, the network and a processor are left to others.</summary>
internal sealed class BackgroundPace(Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_longestRest = TimeSpan.FromMinutes(1);
    private long _rested;

    /// <summary>Work begins now.</summary>
    public void Begin() => _rested = time.GetTimestamp();

    /// <summary>Rests for three times as long as the work took, so that it never has more than a quarter of the time. After work that hung,
    /// a minute is enough.</summary>
    public async ValueTask RestAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_rested) is var worked && worked > TimeSpan.Zero)
            await scheduler.DelayAsync(3 * worked < s_longestRest ? 3 * worked : s_longestRest, time,
                cancellationToken).ConfigureAwait(false);
        Begin();
    }
}
