using Daybook.Ledgers;
using Daybook.Postgres;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Ledgers;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Opens the stores of a life in a real PostgreSQL, and closes them at its end.</summary>
/// <param name="port">The server's port on this machine.</param>
internal sealed class PostgresSites(int port) : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _stores = [];
    private readonly Dictionary<Site, PostgresOptions> _options = [];

    public PostgresOptions OptionsOf(Site site) => _options[site];

    public string ConnectionStringTo(string database) => $"Host=127.0.0.1;Port={port};Database={database};Username=postgres";

    public Site New(Scheduler scheduler, Layout layout) => Open(scheduler, layout, new PostgresOptions
    {
        ConnectionString = ConnectionStringTo("postgres"), Schema = $"s{Guid.NewGuid():N}", RequiresFsync = false, Timeout = Wait.Limit,
    });

    public Site Open(Scheduler scheduler, Layout layout, PostgresOptions options)
    {
        var site = new Site(scheduler, layout, ordersAcrossLedgers: true)
        {
            Ledgers = new SharedLedgers(Open(async () => await PostgresLedgerStore.OpenAsync(options)), scheduler),
            Records = new BlockingCoordinator(Open(async () => await PostgresCoordinator.OpenAsync(options)), scheduler),
        };
        _options[site] = options;
        return site;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var store in _stores)
            await store.DisposeAsync();
    }

    private T Open<T>(Func<Task<T>> open)
        where T : IAsyncDisposable
    {
        var store = Task.Run(open).GetAwaiter().GetResult();
        _stores.Add(store);
        return store;
    }

    private sealed class SharedLedgers(PostgresLedgerStore store, Scheduler scheduler) : BlockingLedgers(store, scheduler), ISharedLedgerIds
    {
        public bool CanBeMirrored => Ids.CanBeMirrored;

        private ISharedLedgerIds Ids => (ISharedLedgerIds)Store;

        public ValueTask<ILedgerWriter> CreateBeyondAsync(
            LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            WriterAsync(Ids.CreateBeyondAsync(ledger, metadata, cancellationToken));

        public ValueTask<bool> IsUnusedAsync(CancellationToken cancellationToken) => Ids.IsUnusedAsync(cancellationToken).Block();

        public ValueTask<bool> PassAsync(LedgerId ledger, CancellationToken cancellationToken) =>
            Ids.PassAsync(ledger, cancellationToken).Block();
    }
}
