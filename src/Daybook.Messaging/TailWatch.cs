using Daybook.Jobs;

namespace Daybook.Messaging;

/// <summary>Polls the end of a claimed log while nothing is published there, so that lost messages are noticed without traffic.</summary>
internal sealed class TailWatch(IReadablePublisher publisher, JobSupervisor jobs) : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(30);

    // It has no timer, and its token outlives the watch, so it is not disposed of.
    private readonly CancellationTokenSource _loss = new();
    private LogEnd? _seen;
    private Job? _job;

    /// <summary>Is cancelled when the log ends before the last message that was published.</summary>
    public CancellationToken Loss => _loss.Token;

    /// <param name="outlet">The name of the outlet.</param>
    /// <param name="partition">The partition whose log it is.</param>
    /// <param name="published">Returns the last message that should be in the log; null if there is none.</param>
    public void Start(string outlet, PartitionId partition, Func<LogEnd?> published)
    {
        var options = new JobOptions("broker-watch")
        {
            Instance = outlet, Partition = partition, First = NextRun.After(s_interval), Backoff = new(s_interval, s_interval),
            StuckAfter = 2 * s_interval,
        };
        _seen = published();
        _job = jobs.Start(options, (_, stop) => StepAsync(published(), stop));
    }

    public ValueTask DisposeAsync() => _job?.DisposeAsync() ?? default;

    private async ValueTask<NextRun> StepAsync(LogEnd? end, CancellationToken stop)
    {
        var isQuiet = end == _seen;
        _seen = end;
        if (end is null || !isQuiet || !await IsLostAsync(end, stop).ConfigureAwait(false))
            return NextRun.After(s_interval);
        await jobs.Scheduler.CancelAsync(_loss).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return NextRun.Done;
    }

    /// <summary>An empty log is no loss, because its messages may have expired. A read that ignores its token is abandoned.</summary>
    private async ValueTask<bool> IsLostAsync(LogEnd end, CancellationToken stop) =>
        await publisher.ReadLastAsync(stop).AsTask().WaitAsync(stop).ConfigureAwait(false) is { } last
        && last.Offset <= end.Offset && last.Id != end.Id;
}

/// <summary>The last message of a log. A class, so that other threads read it whole.</summary>
/// <param name="Offset">The journal record of its event.</param>
/// <param name="Id">Its id.</param>
internal sealed record LogEnd(JournalOffset Offset, Guid Id)
{
    /// <summary>As an <see cref="Outlet"/> returns it.</summary>
    public (JournalOffset Offset, Guid Id) Pair => (Offset, Id);
}
