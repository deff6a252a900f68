using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>What the suspension and deletion of tenants need of a book in this process.</summary>
/// <param name="Book">Its model, partitions, scheduler and log.</param>
/// <param name="Storage">Its stores. They are open whenever a partition is owned.</param>
/// <param name="Router">The partitions that are owned here.</param>
/// <param name="Consumers">What runs on them.</param>
internal sealed record OffboardingBook(
    CheckedBook Book, Opening<StoredBook> Storage, PartitionRouter Router, ITenantConsumers Consumers)
{
    /// <inheritdoc cref="CurrentLevel.IsFinalizedAsync"/>
    public required Func<CancellationToken, ValueTask<bool>> IsFinalizedAsync { get; init; }

    public TenantRecords Records => new(Storage.Value!.Coordinator);

    public ClosedTenants Closed => Book.Models.Tenants;

    /// <summary>The clock for waits.</summary>
    public TimeProvider Pauses => Book.Scheduler.RunningClock(Book.Time);

    public Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) =>
        Book.Scheduler.DelayAsync(pause, Pauses, cancellationToken);

    /// <summary>Has every partition take a step, wherever it is owned.</summary>
    public Task<long[]> EverywhereAsync(TenantStep step, string tenant, CancellationToken cancellationToken) => Task.WhenAll(
        Book.All.Select(async partition =>
            await Book.Partitions.QueryAsync(new TenantStepQuery(partition, step, tenant), cancellationToken).ConfigureAwait(false)));
}

/// <summary>The projections, reactions and outlets that run in this process.</summary>
internal interface ITenantConsumers
{
    RunningRegistry Registry { get; }

    /// <summary>Waits until reactions and outlets have handled a record and all before it, unless side effects are off.</summary>
    ValueTask SettleReactionsAsync(Position last, CancellationToken cancellationToken);

    /// <summary>The same for the subscriptions that get a tenant's events. One that has stopped keeps them, and is not waited for.
    /// </summary>
    ValueTask SettleSubscriptionsAsync(Position last, TenantScope scope, CancellationToken cancellationToken);

    /// <summary>Whether those that have not handled a record are only busy, and neither hang nor keep failing.</summary>
    bool AreReactionsWorking(Position last);

    /// <summary>Waits until projections have durably applied a record, and then sweeps their sinks. If the deletion is forced, it only
    /// sweeps those that it can reach.</summary>
    ValueTask SweepReadModelsAsync(Position last, TenantScope deleted, bool force, CancellationToken cancellationToken);

    /// <summary>Whether a timer of a tenant has a command in flight, or a failure that is not recorded yet.</summary>
    bool IsSendingTimers(PartitionId partition, TenantScope scope);

    /// <summary>Records an event for them in a partition's own stream.</summary>
    ValueTask NotifyAsync(PartitionId partition, object notice, CancellationToken cancellationToken);
}
