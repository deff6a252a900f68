using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Reads the closed tenants again while any is suspended. The process that resumes one may stop before it has told all
/// owners.</summary>
internal sealed class SuspensionWatch(OffboardingBook book)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken stopping)
    {
        var changed = new Signal(book.Book.Scheduler);
        book.Closed.Changed += changed.Raise;
        while (true)
        {
            await changed.WaitForAsync(() => book.Closed.HasSuspended, stopping).ConfigureAwait(false);
            await book.Book.Scheduler.DelayAsync(s_interval, book.Book.Time, stopping).ConfigureAwait(false);
            // While the store is away, which its other users report, the tenants stay as they are.
            await book.Records.RefreshAsync(book.Closed, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
