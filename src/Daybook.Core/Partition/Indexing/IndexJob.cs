using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Background work that runs when it is woken, until nothing is left. After a failure it backs off and retries.</summary>
/// <param name="step">Does some work, and returns whether there may be more.</param>
/// <param name="failed">Receives each failure.</param>
/// <param name="services">The scheduler and the clock.</param>
/// <param name="ended">Stops it for good.</param>
internal sealed class IndexJob(Func<ValueTask<bool>> step, Action<Exception> failed, PartitionServices services, CancellationToken ended)
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(30));

    private readonly Signal _idle = new(services.Scheduler);
    private int _wakes;

    public bool IsRunning => Volatile.Read(ref _wakes) > 0;

    public void Wake()
    {
        if (Volatile.Read(ref _wakes) < 2 && !ended.IsCancellationRequested && Interlocked.Increment(ref _wakes) == 1)
            _ = RunAsync();
    }

    public ValueTask IdleAsync() => _idle.WaitForAsync(() => !IsRunning);

    private async Task RunAsync()
    {
        do
        {
            await services.Scheduler.YieldAsync().ConfigureAwait(false);
            for (var failures = 0; !ended.IsCancellationRequested;)
            {
                try
                {
                    if (!await step().ConfigureAwait(false))
                        break;
                    failures = 0;
                }
                catch (Exception e)
                {
                    if (!ended.IsCancellationRequested)
                        failed(e);
                    await services.Scheduler.DelayAsync(s_backoff.After(++failures), services.Time, ended)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
        while (Interlocked.Decrement(ref _wakes) > 0);
        _idle.Raise();
    }
}
