using Daybook.Scheduling;

namespace Daybook.Messaging;

/// <summary>Polls the end of a claimed log while nothing is published there, so that lost messages are noticed without traffic.</summary>
internal sealed class TailWatch(IReadablePublisher publisher, Scheduler scheduler, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(30);

    // Neither has a timer, and their tokens outlive the watch, so they are not disposed of.
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _loss = new();

    /// <summary>Is cancelled when the log ends before the last message that was published.</summary>
    public CancellationToken Loss => _loss.Token;

    /// <param name="published">Returns the last message that should be in the log; null if there is none.</param>
    public void Start(Func<LogEnd?> published) => _ = RunAsync(published);

    /// <summary>A read in flight is left behind; it changes nothing.</summary>
    public async ValueTask DisposeAsync() => await scheduler.CancelAsync(_stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task RunAsync(Func<LogEnd?> published)
    {
        while (!_stop.IsCancellationRequested && !_loss.IsCancellationRequested)
        {
            var end = published();
            await scheduler.DelayAsync(s_interval, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!_stop.IsCancellationRequested && end is not null && end == published() && await IsLostAsync(end).ConfigureAwait(false))
                await scheduler.CancelAsync(_loss).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>An empty log is no loss, because its messages may have expired.</summary>
    private async ValueTask<bool> IsLostAsync(LogEnd end)
    {
        try
        {
            return await publisher.ReadLastAsync(_stop.Token).ConfigureAwait(false) is { } last
                && last.Offset <= end.Offset && last.Id != end.Id;
        }
        catch (Exception) // an adapter may throw anything, and an outage matters only once there is something to publish
        {
            return false;
        }
    }
}

/// <summary>The last message of a log. A class, so that other threads read it whole.</summary>
/// <param name="Offset">The journal record of its event.</param>
/// <param name="Id">Its id.</param>
internal sealed record LogEnd(JournalOffset Offset, Guid Id)
{
    /// <summary>As an <see cref="Outlet"/> returns it.</summary>
    public (JournalOffset Offset, Guid Id) Pair => (Offset, Id);
}
