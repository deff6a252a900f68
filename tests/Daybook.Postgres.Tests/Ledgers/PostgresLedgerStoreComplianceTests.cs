using Daybook.Ledgers;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing.Compliance;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>The ledger suite on a real server. A restart is a new store; the server keeps running.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public class PostgresLedgerStoreComplianceTests(SharedPostgres postgres) : LedgerStoreCompliance
{
    private LedgerStores _stores = null!;

    public static TheoryData<string> Statements => [.. StatementsOf<LedgerStoreCompliance>()];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements))]
    public async Task Holds(string statement)
    {
        await using (_stores = new LedgerStores(await ConnectionStringToAsync(await postgres.StartedAsync())))
            await RunAsync(statement);
    }

    protected virtual Task<string> ConnectionStringToAsync(PostgresServer server) => Task.FromResult(server.ConnectionString);

    protected override async ValueTask<ILedgerStore> OpenStoreAsync() => await _stores.OpenAsync();

    protected override async ValueTask<ILedgerStore?> RestartAsync(ILedgerStore store)
    {
        await ((PostgresLedgerStore)store).DisposeAsync();
        return await OpenStoreAsync();
    }
}

/// <summary>The same through PgBouncer in transaction mode.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class PooledLedgerStoreComplianceTests(SharedPostgres postgres, SharedPooler pooler)
    : PostgresLedgerStoreComplianceTests(postgres), IClassFixture<SharedPooler>
{
    protected override async Task<string> ConnectionStringToAsync(PostgresServer server) =>
        (await pooler.StartedAsync(server)).ConnectionStringTo("postgres");
}

/// <summary>One PgBouncer for the tests of a class.</summary>
public sealed class SharedPooler : IAsyncLifetime
{
    private Task<PgBouncer>? _starting;

    public Task<PgBouncer> StartedAsync(PostgresServer server) => _starting ??= PgBouncer.StartAsync(server);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_starting is { IsCompletedSuccessfully: true } started)
            await (await started).DisposeAsync();
    }
}
