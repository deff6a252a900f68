using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Ends the wait of a runner from another thread.</summary>
internal static class Interruptions
{
    /// <summary>Never fails. The wait may just have ended and disposed its source.</summary>
    [Unsupervised("It only cancels a wait of a runner, whose job shows if it does not continue.")]
    public static void Interrupt(this Scheduler scheduler, CancellationTokenSource wait) => _ = CancelAsync(scheduler, wait);

    /// <summary>Runs work, and cancels its token when a wait or the work itself ends.</summary>
    public static async Task RunUntilAsync(
        this Scheduler scheduler, Func<CancellationToken, Task> work, Func<CancellationToken, ValueTask> until, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = WatchAsync();
        try
        {
            await work(either.Token).ConfigureAwait(false);
        }
        finally
        {
            await CancelAsync(scheduler, either).ConfigureAwait(false);
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task WatchAsync()
        {
            await until(either.Token).ConfigureAwait(false);
            await CancelAsync(scheduler, either).ConfigureAwait(false);
        }
    }

    private static async Task CancelAsync(Scheduler scheduler, CancellationTokenSource wait)
    {
        try
        {
            await scheduler.CancelAsync(wait).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (ObjectDisposedException)
        {
        }
    }
}
