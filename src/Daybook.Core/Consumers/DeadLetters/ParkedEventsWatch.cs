using Daybook.Core.Consumers;
using Daybook.Jobs;

namespace Daybook.Reactions;

/// <summary>
/// Reports the parked events of subscriptions as a blocked job. The owners of their partitions do that, because the subscriber may be
/// stopped, or run in a process without health checks. One caller at a time.
/// </summary>
internal sealed class ParkedEventsWatch(LetterContext context)
{
    private const int MostNamed = 5;

    private volatile string? _reason;
    private Job? _job;

    public void Observe(ListedLetters letters)
    {
        var parked = letters.ParkedIn(context.Router.Owns).OrderBy(each => each.Subscription, StringComparer.Ordinal).ToList();
        var reason = parked.Count == 0 ? null : ParkedEvents.Describe(parked.Take(MostNamed));
        if (reason == _reason)
            return;
        _reason = reason;
        _job ??= context.Jobs.Start(new("parked-events"), StepAsync, context.Router.Closing.Token);
        _job.Wake();
    }

    private ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken) =>
        new(_reason is { } reason ? NextRun.Blocked(reason, Timeout.InfiniteTimeSpan) : NextRun.WhenWoken);
}
