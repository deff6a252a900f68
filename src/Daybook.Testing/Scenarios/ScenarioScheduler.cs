using Daybook.Scheduling;

namespace Daybook.Testing.Scenarios;

/// <summary>
/// Runs the work of a book one item at a time, so that a scenario knows when nothing is left to do until the clock moves. Unlike a
/// simulation it lets the application's code leave the scheduler, as long as that call is tracked.
/// </summary>
internal sealed class ScenarioScheduler : Scheduler, IThreadPoolWorkItem
{
    private readonly Lock _lock = new();
    private readonly Queue<IThreadPoolWorkItem> _ready = [];
    private readonly List<Delivery?> _calls = [];
    private Promise<bool>? _idle;
    private bool _isRunning;
    private int _seed;

    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false)
    {
        lock (_lock)
            _ready.Enqueue(work);
        Wake();
    }

    public override Random NewRandom() => new(Interlocked.Increment(ref _seed));

    /// <summary>Waits until no work is queued and no tracked call is running. Call it from work of this scheduler.</summary>
    public Task IdleAsync()
    {
        lock (_lock)
            return (_idle = new Promise<bool>(this)).Task;
    }

    /// <summary>Keeps the scheduler from being idle until a call has ended, and then continues on it. Never throws.</summary>
    public async Task TrackAsync(Task call, Delivery? delivery = null)
    {
        lock (_lock)
            _calls.Add(delivery);
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await YieldAsync();
        lock (_lock)
            _calls.Remove(delivery);
    }

    /// <summary>Counts the held calls of an attempt, which is not running while it has one. Safe for any thread.</summary>
    public void Hold(Delivery delivery, int change)
    {
        lock (_lock)
            delivery.Holds += change;
        Wake(); // it may be idle now
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (Next() is { } work)
            work.Execute();
    }

    private void Wake()
    {
        lock (_lock)
        {
            if (_isRunning)
                return;
            _isRunning = true;
        }
        ThreadPool.Queue(this);
    }

    private IThreadPoolWorkItem? Next()
    {
        lock (_lock)
        {
            if (_ready.Count == 0 && _calls.TrueForAll(call => call?.Holds > 0))
            {
                _idle?.TrySetResult(true);
                _idle = null;
            }
            _isRunning = _ready.TryDequeue(out var work);
            return work;
        }
    }
}
