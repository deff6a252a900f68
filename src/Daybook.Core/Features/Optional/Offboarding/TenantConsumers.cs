using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>The consumers of a book, as the suspension and deletion of a tenant need them.</summary>
internal sealed class TenantConsumers(BookProjections projections, IReactingBook book) : ITenantConsumers
{
    public RunningRegistry Registry => projections.Registry;

    public async ValueTask SettleReactionsAsync(Position last, CancellationToken cancellationToken)
    {
        if (projections.Progress.Switch.IsOff)
            return;
        foreach (var (name, _) in await projections.Registry.RunningAsync(ConsumerTraits.HoldsSuspension, last.Partition, cancellationToken)
            .ConfigureAwait(false))
            await projections.WaitForAsync(name, last, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask SettleSubscriptionsAsync(Position last, TenantScope scope, CancellationToken cancellationToken)
    {
        foreach (var each in await Registry.SubscriptionsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (each.Filter?.Tenant is null || each.Filter.Tenant == scope.Tenant)
                await Registry.FollowAsync(each, last.Partition, last.Offset.Plus(1), cancellationToken).ConfigureAwait(false);
        }
    }

    public bool AreReactionsWorking(Position last) => projections.Error is null && !projections.Registry.Status.Any(status =>
        status.Projection.IsReaction && status.Partition == last.Partition && status.Checkpoint <= last.Offset
        && (status.IsOverdue || status.FailedAttempts > 5));

    public async ValueTask SweepReadModelsAsync(Position last, TenantScope deleted, bool force, CancellationToken cancellationToken)
    {
        if (!force)
            await projections.Registry.SettleAsync(ConsumerTraits.HoldsDeletion, last, cancellationToken).ConfigureAwait(false);
        foreach (var set in projections.Sets)
        {
            try
            {
                if (set.Models.Opened().Sink is ITenantSink sink)
                    await sink.SweepAsync(deleted.Prefix, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception) when (force && !cancellationToken.IsCancellationRequested)
            {
                // The result of the deletion names the read models that cannot be reached.
            }
        }
    }

    public bool IsSendingTimers(PartitionId partition, TenantScope scope) =>
        projections.Models.Opening.Value?.Projections.Select(open => open.Writer).OfType<TimerWriter>().FirstOrDefault()
            ?.IsSending(partition, scope.Tenant!) == true;

    public async ValueTask NotifyAsync(PartitionId partition, object notice, CancellationToken cancellationToken)
    {
        var id = new CommandId(projections.Models.Plan.Scheduler.NewId());
        if (await book.RecordAsync(partition, notice, id, cancellationToken).ConfigureAwait(false) is not Outcome.Accepted and var outcome)
            throw new DaybookException(ErrorCode.Unavailable, $"Partition {partition} could not record the deletion: {outcome}.");
    }
}
