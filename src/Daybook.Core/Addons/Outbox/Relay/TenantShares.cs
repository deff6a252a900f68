namespace Daybook.Outboxes;

/// <summary>Limits the weight that each tenant has in flight, so that one whose commands hang leaves room for the others.</summary>
internal sealed class TenantShares(long share)
{
    private readonly Dictionary<string, long> _used = [];

    /// <summary>A tenant's last batch may exceed its share, so that a batch of any size is sent.</summary>
    public bool TryTake(string? tenant, long weight)
    {
        if (tenant is null)
            return true;
        var used = _used.GetValueOrDefault(tenant);
        if (used >= share)
            return false;
        _used[tenant] = used + weight;
        return true;
    }

    public void Release(string? tenant, long weight)
    {
        if (tenant is not null && (_used[tenant] -= weight) == 0)
            _used.Remove(tenant);
    }
}
