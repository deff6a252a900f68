namespace Daybook.Dashboard.Tenants;

/// <summary>Whose data an action changes. A request with a <see cref="TenantLimit"/> runs only if all of it is that tenant's.</summary>
internal sealed class Reach
{
    private readonly Func<TenantLimit, CancellationToken, Task> _require;

    private Reach(Func<TenantLimit, CancellationToken, Task> require) => _require = require;

    /// <summary>For an action that affects all tenants, whatever its body says.</summary>
    public static Reach WholeBook(object _) => OfTenant(null);

    /// <param name="tenant">The only tenant that the action affects; null for all.</param>
    public static Reach OfTenant(string? tenant) => new((limit, _) =>
    {
        limit.RequireTenant(tenant);
        return Task.CompletedTask;
    });

    /// <param name="streams">The streams that the action affects.</param>
    /// <param name="tenant">The tenant whose plain keys they have; null for stored names.</param>
    public static Reach OfStreams(IEnumerable<string?> streams, string? tenant = null) =>
        tenant is null ? OfStreams(_ => Task.FromResult<string?[]>([.. streams])) : OfTenant(tenant);

    /// <param name="find">Looks up the stored names of the streams. An action without any is not known to be one tenant's.</param>
    public static Reach OfStreams(Func<CancellationToken, Task<string?[]>> find) => new(async (limit, token) =>
    {
        var streams = await find(token).ConfigureAwait(false);
        if (streams.Length == 0)
            throw limit.Refusal("This action concerns no event of a single tenant at the moment");
        Array.ForEach(streams, limit.RequireStream);
    });

    public Task RequireWithinAsync(TenantLimit limit, CancellationToken cancellationToken) => _require(limit, cancellationToken);
}
