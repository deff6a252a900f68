using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Testing.Scenarios;

/// <summary>A reaction in a scenario. Each attempt runs on the thread pool, and the clock stands still until it has ended.</summary>
internal sealed class TrackedReaction(IReaction reaction, ScenarioScheduler scheduler, Deliveries deliveries, DeliveryOrder order)
    : IReaction
{
    private static readonly TimeSpan s_shortestWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(10);

    public TimeSpan Deadline => reaction.Deadline;

    public RetryPolicy Retry => reaction.Retry;

    public int Concurrency => reaction.Concurrency;

    /// <summary>After this much real time an attempt counts as hanging, and the clock may move on to its deadline.</summary>
    private TimeSpan HangsAfter => Deadline == Timeout.InfiniteTimeSpan ? Deadline
        : TimeSpan.FromTicks(Math.Clamp(Deadline.Ticks, s_shortestWait.Ticks, s_longestWait.Ticks));

    public bool Concerns(ProjectedEvent projected) => reaction.Concerns(projected);

    public bool IsTransient(Exception error) => reaction.IsTransient(error);

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (!deliveries.TryBegin(context))
            return;
        var delivery = new Delivery(reaction, context);
        await order.WaitAsync(delivery, isStart: true);
        var attempt = AttemptAsync(delivery, cancellationToken);
        await scheduler.TrackAsync(UntilEndedOrHangingAsync(attempt), delivery);
        try
        {
            await attempt;
        }
        finally
        {
            await scheduler.YieldAsync();
        }
    }

    /// <summary>Time in which reactions are held does not count.</summary>
    private async Task UntilEndedOrHangingAsync(Task attempt)
    {
        long? before;
        do
        {
            before = order.Released;
            await attempt.WaitAsync(HangsAfter, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!attempt.IsCompleted && (before is null || before != order.Released));
    }

    private async Task AttemptAsync(Delivery delivery, CancellationToken cancellationToken)
    {
        await Scheduler.ThreadPool.YieldAsync();
        Delivery.Current.Value = delivery;
        await reaction.ReactAsync(delivery.Context, cancellationToken);
        deliveries.Succeeded(delivery.Context);
    }
}
