namespace Daybook;

/// <summary>
/// A built-in event that reports the deletion of a tenant. Handle it in projections that write your own tables, and forward it to other
/// systems.
/// </summary>
/// <remarks>
/// The event is recorded in every partition, after the tenant's last event, and may occur more than once. Daybook removes the tenant's
/// documents, and the rows that it knows to be the tenant's.
/// </remarks>
/// <param name="Tenant">The tenant's name. It is never used again in this book.</param>
/// <param name="At">When the deletion began.</param>
[EventType(Type, ChangesState = false)]
public sealed record TenantDeleted(string Tenant, DateTimeOffset At)
{
    internal const string Type = "daybook.tenant-deleted.v1";
}
