namespace Daybook.Jobs;

/// <summary>Measures how long a job has had work without making progress. Its owner holds the lock.</summary>
internal sealed class StallClock(TimeProvider time)
{
    private long? _since;
    private (long Since, long IdleAt)? _failing;
    private long _beats;
    private long _mostBeats;

    public TimeSpan Elapsed => _since is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>The job has work.</summary>
    public void Start() => _since ??= time.GetTimestamp();

    /// <summary>The job has made progress, or has no work.</summary>
    public void Reset() => (_since, _failing, _beats, _mostBeats) = (null, null, 0, 0);

    /// <summary>A step waits for work. If the job was failing, that does not show yet that it has recovered.</summary>
    public void Pause(bool wasFailing) =>
        (_failing, _since, _beats) = (wasFailing && _since is { } since ? (since, time.GetTimestamp()) : _failing, null, 0);

    /// <summary>A retry first repeats what earlier attempts did, so its heartbeats count only once it has come much further.</summary>
    public void Beat(bool isRetry)
    {
        if (++_beats > 2 * (_mostBeats + 1) || !isRetry)
            _since = time.GetTimestamp();
    }

    /// <summary>An attempt has ended without success.</summary>
    /// <param name="recovery">A pause between two failures that is shorter than this does not restart the clock.</param>
    public void EndAttempt(TimeSpan recovery)
    {
        if (_failing is var (since, idleAt) && time.GetElapsedTime(idleAt) < recovery)
            _since = since;
        (_failing, _mostBeats, _beats) = (null, Math.Max(_mostBeats, _beats), 0);
    }
}
