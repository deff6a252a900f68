namespace Daybook.Jobs;

/// <summary>
/// Decides when a silent step is cancelled. It counts ticks, not time, so a frozen process or a jump of the clock cancels nothing. The
/// limit doubles with each cancellation, so a step that is only slow finishes in the end.
/// </summary>
internal sealed class HangDetector
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private const int FirstLimit = 20;

    private readonly Lock _lock = new();
    private long _limit = FirstLimit;
    private long _silent;
    private long _reports;

    /// <summary>Whether a cancelled step has stayed silent for five more minutes.</summary>
    public bool IgnoresCancellation => Volatile.Read(ref _silent) >= Volatile.Read(ref _limit) + FirstLimit;

    /// <returns>How long the step has been silent, if it must be cancelled now.</returns>
    public TimeSpan? Tick(bool isWorking, long reports)
    {
        lock (_lock)
        {
            (_silent, _reports) = (isWorking && reports == _reports ? _silent + 1 : 0, reports);
            return _silent == _limit ? _limit * Interval : null;
        }
    }

    public void StepEnded(bool succeeded)
    {
        lock (_lock)
            (_silent, _limit) = (0, succeeded ? FirstLimit : _silent >= _limit ? 2 * _limit : _limit);
    }
}
