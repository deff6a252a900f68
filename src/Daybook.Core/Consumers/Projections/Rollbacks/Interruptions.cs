using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Ends the wait of a runner from another thread.</summary>
internal static class Interruptions
{
    /// <summary>Never fails. The wait may just have ended and disposed its source.</summary>
    public static async Task InterruptAsync(this Scheduler scheduler, CancellationTokenSource wait)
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
