namespace Daybook.Core.Rpc;

/// <summary>What an operator asks about a tenant. The numbers cross the network.</summary>
internal enum TenantOrder : byte
{
    /// <summary>Changes nothing.</summary>
    Look = 0,

    /// <summary>Waits for the next progress of a suspension or deletion.</summary>
    Wait = 1,
    Suspend = 2,
    Resume = 3,
    Delete = 4,
}

/// <summary>What the owner of each partition does for a suspension or deletion. The numbers cross the network.</summary>
internal enum TenantStep : byte
{
    /// <summary>Reads which tenants are closed, and obeys that from then on.</summary>
    Refresh = 0,

    /// <summary>Waits until no command, transaction or timer of the tenant is in flight.</summary>
    Drain = 1,

    /// <summary>Drains, and waits until reactions and outlets have handled all events.</summary>
    Settle = 2,

    /// <summary>Waits until the read models have applied the deletion, and removes what else their sinks have of the tenant.</summary>
    Sweep = 3,
}

/// <summary>Handles the requests about tenants that reach a process.</summary>
internal interface ITenantDesk
{
    /// <summary>The partition whose owner takes the orders, and carries them out.</summary>
    static PartitionId Lead => default;

    /// <summary>Records an order, and starts on it.</summary>
    /// <param name="order">The order.</param>
    /// <param name="tenant">Null to look at all tenants.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<IReadOnlyList<TenantStatus>> OrderAsync(TenantOrder order, string? tenant, CancellationToken cancellationToken);

    /// <returns>A number that stays the same for as long as the partition accepts no command of the suspended tenant.</returns>
    ValueTask<long> StepAsync(PartitionId partition, TenantStep step, string tenant, CancellationToken cancellationToken);

    /// <summary>The tenants that have streams or other records in a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="readsAll">Whether its whole journal is searched for those without streams, and not only its end.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<IReadOnlyCollection<string>> NamesAsync(PartitionId partition, bool readsAll, CancellationToken cancellationToken);
}
