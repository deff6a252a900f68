using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Sends the commands of timers, on each partition while it is owned here.
/// It reads events only to learn of earlier times than it waits for.</summary>
internal sealed class TimerWriter(IReadModel<TimerRow> table, TimeProvider time, Scheduler scheduler)
    : SideEffectWriter(Id, ReactionStart.Now, new OwnerProgress(), scheduler), IRollbackListener
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<PartitionId, PartitionTimers> _partitions = new();
    private readonly Promise<IReactingBook> _book = new(scheduler);
    private readonly Scheduler _scheduler = scheduler;

    public static ProjectionId Id { get; } = ProjectionId.OfReaction("timers");

    public override int BatchRecords => 1024;

    public override bool HasCheckpoint => false;

    internal override EventAudience Audience => EventAudience.Timers;

    public override (string Reason, TimeSpan Lasting)? TroubleIn(PartitionId partition) =>
        _partitions.GetValueOrDefault(partition) is { Trouble: { } reason } timers ? (reason, timers.LateFor) : null;

    public override async ValueTask EndAsync(PartitionId partition, Epoch epoch)
    {
        if (_partitions.TryGetValue(partition, out var timers) && timers.Epoch <= epoch && _partitions.TryRemove(new(partition, timers)))
            await timers.DisposeAsync().ConfigureAwait(false);
    }

    public void RolledBack(ProjectionId projection, PartitionId partition)
    {
        if (projection.Name == TimerTable.Name && _partitions.TryGetValue(partition, out var timers))
            timers.RolledBack();
    }

    internal override void Bind(IReactingBook book) => _book.TrySetResult(book);

    /// <summary>If the journal does not take the mark now, the first timer that ends or the next owner makes up for that.</summary>
    protected override async ValueTask PrepareAsync(IEventFeed feed, CancellationToken cancellationToken)
    {
        var book = await _book.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await TimerMark.SetAsync(book, feed.Partition, cancellationToken).WaitAsync(s_patience, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (feed is PartitionFeed { LacksTimers: true }) // the table adopts them as it starts; in a large book, in the background
            await book.Projections.WaitForAsync(TimerTable.Name, new Position(feed.Partition, feed.Head.Plus(-1)), cancellationToken)
                .AsTask().WaitAsync(s_patience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override async ValueTask ClaimAsync(IEventFeed feed, CancellationToken cancellationToken)
    {
        var book = await _book.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await EndAsync(feed.Partition, feed.Epoch).ConfigureAwait(false);
        _partitions[feed.Partition] = new PartitionTimers(new TimerContext(feed, table, book, time, _scheduler, Logger));
    }

    protected override ValueTask EffectAsync(ProjectionBatch batch, Progress progress, CancellationToken cancellationToken)
    {
        foreach (var projected in batch.Events)
        {
            if (projected.Body is CommandScheduled scheduled && _partitions.TryGetValue(batch.Partition, out var timers))
                timers.Expect(scheduled.At);
        }
        return ValueTask.CompletedTask;
    }
}
