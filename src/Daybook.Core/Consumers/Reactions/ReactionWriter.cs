using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Runs a reaction one event at a time, and records its progress after each record: what was handled is not delivered again because
/// something after it failed. A concurrent reaction runs in a <see cref="ReactionWindow"/>, and only records its progress here.
/// </summary>
internal sealed class ReactionWriter : SideEffectWriter, IRedelivering
{
    private readonly ConcurrentDictionary<PartitionId, PartitionDeliveries> _partitions = new();
    private readonly ReactionCaller _caller;
    private readonly Deliverer _deliverer;
    private readonly Scheduler _scheduler;
    private readonly int _concurrency;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its policy or concurrency is out of range.</exception>
    public ReactionWriter(ProjectionId id, IReaction reaction, ReactionStart start, ICheckpoints checkpoints, TimeProvider time,
        Scheduler scheduler)
        : base(id, start, checkpoints, scheduler)
    {
        var policy = reaction.Retry;
        (_concurrency, _scheduler) = (reaction.Concurrency, scheduler);
        ReactionSettings.Check(id, policy, _concurrency);
        _caller = new ReactionCaller(Name, reaction, time, scheduler, () => Logger);
        _deliverer = new Deliverer(id, _caller, policy, time);
    }

    /// <summary>Few, since the progress that people and waiters see moves with each batch.</summary>
    public override int BatchRecords => 128;

    /// <summary>Until then the reaction waits.</summary>
    internal override void Bind(IReactingBook book) => _caller.Bind(book);

    /// <summary>The window of a concurrent reaction on a partition; null if it handles one event at a time.</summary>
    /// <param name="feed">The partition's feed.</param>
    /// <param name="context">What its runner uses.</param>
    /// <param name="random">Seeds the jitter of its delays.</param>
    /// <param name="changed">Called when the window's progress or state may have changed.</param>
    internal ReactionWindow? WindowOn(IEventFeed feed, ProjectionRunnerContext context, Random random, Action changed) => _concurrency == 1
        ? null
        : new ReactionWindow(this, feed, _deliverer, DeliveriesOf(feed.Partition, feed.Epoch).Slots,
            new WindowContext(Projection, context, _scheduler.NewRandom(random)), changed);

    public async ValueTask RedeliverAsync(ProjectedEvent projected, int attempt, CancellationToken cancellationToken)
    {
        var slots = DeliveriesOf(projected.Recorded.Position.Partition, default).Slots;
        var delivery = new Delivery { Attempts = attempt, IsResumed = true };
        try
        {
            await _caller.CallAsync(projected, delivery, slots, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (delivery.Commands is { MayResend: true })
        {
            // It failed on the recorded rejection of an earlier attempt. Only the next call sends that command again.
            await _caller.CallAsync(projected, delivery, slots, cancellationToken).ConfigureAwait(false);
        }
    }

    protected override ValueTask ClaimAsync(IEventFeed feed, CancellationToken cancellationToken) =>
        _deliverer.PrepareAsync(feed, cancellationToken);

    protected override async ValueTask EffectAsync(ProjectionBatch batch, Progress progress, CancellationToken cancellationToken)
    {
        var deliveries = DeliveriesOf(batch.Partition, batch.Epoch);
        var hasEffect = false;
        for (var at = 0; at < batch.Events.Count; at++)
        {
            var projected = batch.Events[at];
            var offset = projected.Recorded.Position.Offset;
            if (offset >= progress.Next && _caller.MayConcern(projected))
            {
                // Progress passes a skipped event first, so that it is counted once if this one fails.
                if (batch.Skipped.Count > 0 && offset > progress.Next)
                    await AdvanceAsync(batch, progress, offset).ConfigureAwait(false);
                await _deliverer.DeliverAsync(projected, deliveries.Of(projected.Recorded), deliveries.Slots, cancellationToken)
                    .ConfigureAwait(false);
                hasEffect = true;
            }
            var endsRecord = at + 1 == batch.Events.Count || batch.Events[at + 1].Recorded.Position.Offset != offset;
            if (hasEffect && endsRecord)
            {
                await AdvanceAsync(batch, progress, offset.Plus(1)).ConfigureAwait(false);
                hasEffect = false;
            }
        }
    }

    /// <summary>A later owner starts afresh: a call that an earlier one left hanging must not keep its slot.</summary>
    private PartitionDeliveries DeliveriesOf(PartitionId partition, Epoch epoch) => _partitions.AddOrUpdate(partition,
        _ => new PartitionDeliveries(epoch, new Slots(_concurrency, _scheduler)),
        (_, known) => known.Epoch >= epoch ? known : new PartitionDeliveries(epoch, new Slots(_concurrency, _scheduler)));

    /// <summary>The slots of a partition, and the deliveries of the record that its runner is at.</summary>
    private sealed class PartitionDeliveries(Epoch epoch, Slots slots)
    {
        private readonly ConcurrentDictionary<(StreamId, StreamVersion), Delivery> _deliveries = new(1, 1);
        private JournalOffset _record;

        public Epoch Epoch => epoch;

        public Slots Slots => slots;

        public Delivery Of(RecordedEvent recorded)
        {
            if (recorded.Position.Offset != _record)
                _deliveries.Clear();
            _record = recorded.Position.Offset;
            return _deliveries.GetOrAdd((recorded.Stream, recorded.Version), static _ => new Delivery());
        }
    }
}
