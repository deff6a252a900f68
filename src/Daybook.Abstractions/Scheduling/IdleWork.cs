namespace Daybook.Scheduling;

/// <summary>
/// Holds work back until the thread pool has nothing else queued, as an event loop flushes its sockets at the end of an iteration. It goes
/// to the end of the pool's queue again and again, so no thread or timer waits for it.
/// </summary>
/// <param name="pool">Runs the work.</param>
/// <param name="isBusy">Whether other work is queued there.</param>
/// <param name="time">Limits the wait.</param>
internal sealed class IdleWork(Scheduler pool, Func<bool> isBusy, TimeProvider time) : IThreadPoolWorkItem
{
    /// <summary>A pool may never be idle, so work lets the queue pass at most this often.</summary>
    public const int MostRounds = 32;

    /// <summary>No further round begins after this time.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private List<IThreadPoolWorkItem> _held = [];
    private long _since;
    private int _rounds;

    public void Add(IThreadPoolWorkItem work)
    {
        lock (_lock)
        {
            _held.Add(work);
            if (_held.Count > 1)
                return;
            (_since, _rounds) = (time.GetTimestamp(), 0);
        }
        pool.Queue(this);
    }

    public void Execute()
    {
        if (_rounds++ < MostRounds && time.GetElapsedTime(_since) < Longest && isBusy())
        {
            pool.Queue(this);
            return;
        }
        List<IThreadPoolWorkItem> due;
        lock (_lock)
            (due, _held) = (_held, []);
        foreach (var work in due)
            pool.Queue(work);
    }
}
