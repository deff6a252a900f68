using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Core.Tests.Tenants;

public sealed class TenantScanTests
{
    private const string Own = "@tenant:north/";

    [Theory, InlineData(""), InlineData(Own)]
    public async Task Pages_continue_after_a_key_that_starts_with_the_tenants_own_prefix(string prefix)
    {
        string[] keys = ["1", Own + "m", "ann", "zoe"];
        var all = new Table([.. keys.Select(key => Own + key), "@tenant:south/bob"]);
        var tenant = new TenantReadModel<string>(all, TenantScope.Named("north"), acceptsStoredKeys: true);
        var scan = new QueryScan<string>(tenant, tenant.Json, new(prefix, [], []));

        var found = new List<QueryPosition>();
        while (await scan.FindAsync(found.LastOrDefault(), limit: 1, default) is [var row])
            found.Add(row.Position);

        Assert.Equal(keys.Select(key => prefix + key), found.Select(position => position.Key));
    }

    private sealed class Table(string[] keys) : IReadModel<string>
    {
        public ValueTask<string?> GetAsync(string key, CancellationToken cancellationToken = default) => new(Array.Find(keys, key.Equals));

        public IAsyncEnumerable<KeyValuePair<string, string>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            keys.Where(key => string.CompareOrdinal(key, from) >= 0).Take(limit).Select(key => KeyValuePair.Create(key, key))
                .ToAsyncEnumerable();
    }
}
