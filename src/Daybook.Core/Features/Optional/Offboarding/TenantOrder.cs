namespace Daybook.Core.Features;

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

    /// <summary>Deletes with <see cref="RemovalOptions.Force"/>.</summary>
    ForceDelete = 5,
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
