using System.Collections.Concurrent;
using Daybook.Core.Consumers;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Sends the commands of timers, on each partition while it is owned here.
/// It reads events only to learn of earlier times than it waits for.</summary>
internal sealed class TimerWriter(IReadModel<TimerRow> table, TimeProvider time, Scheduler scheduler)
    : SideEffect(Identity, ReactionStart.Now, checkpoints: null, scheduler), IRollbackListener
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<PartitionId, PartitionTimers> _partitions = new();
    private readonly Promise<IReactingBook> _book = new(scheduler);
    private readonly Scheduler _scheduler = scheduler;

    public static ProjectionId Identity { get; } = ProjectionId.OfReaction("timers");

    public override ConsumerKind Kind => ConsumerKind.Timers;

    public override string JobName => "timer-events";

    public override EventAudience Audience => EventAudience.Timers;

    public override PartitionEffect On(EffectRun run) => new Watching(this, run);

    public override void Bind(IReactingBook book) => _book.TrySetResult(book);

    /// <inheritdoc cref="TimerSends.IsSending"/>
    public bool IsSending(PartitionId partition, string tenant) => _partitions.GetValueOrDefault(partition)?.IsSending(tenant) == true;

    /// <inheritdoc cref="PartitionTimers.IdleAsync"/>
    public ValueTask IdleAsync(PartitionId partition, CancellationToken cancellationToken) =>
        _partitions.TryGetValue(partition, out var timers) ? timers.IdleAsync(cancellationToken) : default;

    public void RolledBack(ProjectionId projection, PartitionId partition)
    {
        if (projection.Name == TimerTable.Name && _partitions.TryGetValue(partition, out var timers))
            timers.RolledBack();
    }

    /// <summary>The time of the partition's first timer, if that is due and its end is not in the table yet; otherwise null. Those of
    /// suspended tenants do not count.</summary>
    public async ValueTask<DateTimeOffset?> FirstDueAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        await foreach (var page in new TimerQueue(table, partition, pageRows: 100).PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            var (now, timers) = (time.GetUtcNow(), _partitions.GetValueOrDefault(partition));
            if (page.Find(row => row.At > now || timers?.Holds(row) != true) is { } first)
                return first.At > now ? null : first.At;
        }
        return null;
    }

    /// <summary>If the journal does not take the mark now, the first timer that ends or the next owner makes up for that.</summary>
    private async ValueTask PrepareAsync(IEventFeed feed, CancellationToken cancellationToken)
    {
        var book = await _book.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await TimerMark.SetAsync(book, feed.Partition, cancellationToken).WaitAsync(s_patience, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (feed is PartitionFeed { LacksTimers: true }) // the table adopts them as it starts; in a large book, in the background
            await book.Projections.WaitForAsync(TimerTable.Name, new Position(feed.Partition, feed.Head.Plus(-1)), cancellationToken)
                .AsTask().WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<PartitionTimers> StartAsync(EffectRun run, CancellationToken cancellationToken)
    {
        var book = await _book.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _partitions[run.Feed.Partition] = new PartitionTimers(new TimerContext(run, table, book, time, _scheduler, Logger));
    }

    private sealed class Watching(TimerWriter writer, EffectRun run) : PartitionEffect
    {
        private volatile PartitionTimers? _timers;

        public override (string Reason, TimeSpan Lasting)? Trouble =>
            _timers is { Trouble: { } reason } timers ? (reason, timers.LateFor) : null;

        public override ValueTask PrepareAsync(CancellationToken cancellationToken) => writer.PrepareAsync(run.Feed, cancellationToken);

        public override async ValueTask<JournalOffset> ResumeAsync(CancellationToken cancellationToken)
        {
            _timers ??= await writer.StartAsync(run, cancellationToken).ConfigureAwait(false);
            run.Progress.Finish(run.Progress.Furthest);
            return run.Progress.Furthest;
        }

        public override ValueTask TakeAsync(ProjectionBatch batch, CancellationToken cancellationToken)
        {
            foreach (var scheduled in batch.Events.Select(projected => projected.Body).OfType<CommandScheduled>())
                _timers!.Scheduled(scheduled.At);
            run.Progress.Finish(batch.Next);
            return ValueTask.CompletedTask;
        }

        public override async ValueTask DisposeAsync()
        {
            if (_timers is not { } timers)
                return;
            writer._partitions.TryRemove(new(run.Feed.Partition, timers));
            await timers.DisposeAsync().ConfigureAwait(false);
        }
    }
}
