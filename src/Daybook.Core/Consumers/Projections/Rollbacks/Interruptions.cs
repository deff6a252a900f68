using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Ends the wait of a runner from another thread.</summary>
internal static class Interruptions
{
    /// <summary>Never fails. The wait may just have ended and disposed its source.</summary>
    [Unsupervised("It only cancels a wait of a runner, whose job shows if it does not continue.")]
    public static void Interrupt(this Scheduler scheduler, CancellationTokenSource wait) => _ = CancelAsync(scheduler, wait);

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
