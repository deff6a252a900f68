using System.Runtime.CompilerServices;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Counts the rows that the server sends to a reader that stops early.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class ScanCostTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Scans_end_with_their_tenant_their_prefix_or_soon_after_their_page()
    {
        await using var sinks = new Sinks();
        var database = await postgres.DatabaseAsync();
        var sink = sinks.Open(database);
        await sink.Writer(new Sales()).StartAsync(default, new Epoch(1));
        await Sales.FillAsync(database, 0, 3000);
        var stored = (PostgresReadModel<Sale>)sink.ReadModel(new Sales());
        var model = new Counted(stored);
        var tenant = new TenantReadModel<Sale>(model, TenantScope.Named("t2"), acceptsStoredKeys: false);
        QueryScan<Sale> Scan(string? prefix, Func<object, bool> test) => new(model, stored.Json, new(prefix, [], [])) { Tests = [test] };

        Assert.Equal((250, 250), (await tenant.QueryAsync().CountAsync(), model.LastSent));
        Assert.Equal((250, 250), (await tenant.QueryAsync(descending: true).CountAsync(), model.LastSent));
        Assert.Equal((1000L, 1000), (await Scan("@tenant:large/", _ => true).CountAsync(default), model.LastSent));
        Assert.Equal(20, (await Scan(null, _ => true).FindAsync(null, 20, default)).Count);
        Assert.InRange(model.LastSent, 20, 1500);
        Assert.Equal(100, (await Scan(null, sale => ((Sale)sale).Id.Length < 3).FindAsync(null, 200, default)).Count);
    }

    private sealed class Counted(PostgresReadModel<Sale> inner) : IReadModel<Sale>, IRemoteReadModel<Sale>
    {
        public int LastSent { get; private set; }

        public ValueTask<Sale?> GetAsync(string key, CancellationToken cancellationToken = default) =>
            inner.GetAsync(key, cancellationToken);

        public IAsyncEnumerable<KeyValuePair<string, Sale>> QueryAsync(
            string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
            RangeAsync("", from, descending, limit, cancellationToken);

        public async IAsyncEnumerable<KeyValuePair<string, Sale>> RangeAsync(
            string prefix, string? from, bool descending, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            var rows = await inner.RangeAsync(prefix, from, descending, limit, cancellationToken).ToListAsync(cancellationToken);
            LastSent = rows.Count;
            foreach (var row in rows)
                yield return row;
        }
    }
}
