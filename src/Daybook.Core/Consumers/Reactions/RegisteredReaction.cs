using System.Collections.Concurrent;
using Daybook.Core.Consumers;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>An <see cref="IReaction"/> as a side effect. Its events go through a <see cref="ReactionWindow"/>.</summary>
internal sealed class RegisteredReaction : SideEffect
{
    private readonly ConcurrentDictionary<PartitionId, (Epoch Epoch, Slots Slots)> _slots = new();
    private readonly RetryPolicy _policy;
    private readonly Scheduler _scheduler;
    private readonly int _concurrency;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its policy or concurrency is out of range.</exception>
    public RegisteredReaction(ProjectionId id, IReaction reaction, ReactionStart start, ICheckpoints checkpoints, TimeProvider time,
        Scheduler scheduler)
        : base(id, start, checkpoints, scheduler)
    {
        (_policy, _concurrency, _scheduler) = (reaction.Retry, reaction.Concurrency, scheduler);
        ReactionSettings.Check(id, _policy, _concurrency);
        Caller = new ReactionCaller(Name, reaction, time, scheduler)
        {
            LostSteps = () => InBook?.Holds().Steps.Where(step => step.Reaction == Name) ?? [],
        };
    }

    public override ConsumerKind Kind => ConsumerKind.Reaction;

    /// <summary>Few, because a batch stays in memory, decoded, until its last event is delivered.</summary>
    public override int BatchRecords => 128;

    /// <summary>A reaction keeps its batch while it is slow or parked.</summary>
    public override int BatchParts => 128;

    /// <summary>Its runs in this process that have loaded their progress.</summary>
    public ConcurrentDictionary<PartitionId, RewindableRun> Runs { get; } = new();

    public ReactionCaller Caller { get; }

    /// <summary>Until then the reaction waits.</summary>
    public override void Bind(IReactingBook book) => Caller.Bind(book);

    public override BatchSource BatchesOf(RunnerSetup setup) => new ReactionBatches(setup, this);

    public override PartitionEffect On(EffectRun run) =>
        new ReactionWindow(run, new Deliverer(run, Caller, _policy, SlotsOf(run.Feed.Partition, run.Feed.Epoch)), _concurrency);

    /// <summary>Makes one attempt outside the partition's order, with the same <see cref="ReactionContext.Id"/>. It records no progress,
    /// and throws what the reaction throws.</summary>
    public async ValueTask RedeliverAsync(ProjectedEvent projected, int attempt, LeaseGuard checkLease, CancellationToken cancellationToken)
    {
        var slots = SlotsOf(projected.Recorded.Position.Partition, default);
        var delivery = new Delivery { Attempts = attempt, IsResumed = true };
        try
        {
            await Caller.CallAsync(projected, delivery, slots, checkLease, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (delivery.Commands is { MayResend: true })
        {
            // It failed on the recorded rejection of an earlier attempt. Only the next call sends that command again.
            await Caller.CallAsync(projected, delivery, slots, checkLease, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A later owner starts afresh: a call that an earlier one left hanging must not keep its slot.</summary>
    private Slots SlotsOf(PartitionId partition, Epoch epoch) => _slots.AddOrUpdate(partition,
        _ => (epoch, new Slots(_concurrency, _scheduler)),
        (_, known) => known.Epoch >= epoch ? known : (epoch, new Slots(_concurrency, _scheduler))).Slots;
}
