namespace Daybook.Core.Features;

/// <summary>Limits the weight in flight. A tenant's share shrinks as the room fills, so those whose commands hang never take all of it.
/// </summary>
/// <param name="room">The weight that tenants share. Commands without a tenant have as much again.</param>
internal sealed class TenantShares(long room)
{
    private readonly Dictionary<string, long> _used = [];
    private long _ofTenants, _unscoped;

    /// <summary>Whether to read more rows. Only thousands of tenants that hang at once reach twice the room.</summary>
    public bool HasRoom => _unscoped < room && _ofTenants < 2 * room;

    public bool IsUsedBy(string tenant) => _used.ContainsKey(tenant);

    /// <summary>A tenant may use a quarter of what the others leave. It can always send one row, of any size.</summary>
    public bool TryTake(string? tenant, long weight)
    {
        if (tenant is null)
        {
            _unscoped += weight;
            return true;
        }
        var used = _used.GetValueOrDefault(tenant);
        if (used > 0 && 4 * used >= room - (_ofTenants - used))
            return false;
        _used[tenant] = used + weight;
        _ofTenants += weight;
        return true;
    }

    public void Release(string? tenant, long weight)
    {
        if (tenant is null)
        {
            _unscoped -= weight;
            return;
        }
        _ofTenants -= weight;
        if ((_used[tenant] -= weight) == 0)
            _used.Remove(tenant);
    }
}
