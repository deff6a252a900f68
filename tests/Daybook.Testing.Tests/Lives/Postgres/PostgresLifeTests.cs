using Daybook.Postgres;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Ledgers;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The life of a book whose ledgers and records are in a real PostgreSQL. Processes, leases and time stay simulated.</summary>
[Integration]
public sealed class PostgresLifeTests(PostgresLifeTests.Database database) : IClassFixture<PostgresLifeTests.Database>, IAsyncLifetime
{
    private static readonly Operation[] s_copies =
    [
        Operation.Work, Operation.Crash, Operation.Backup, Operation.Promote, Operation.Takeover, Operation.Offload, Operation.Repartition,
        Operation.Truncate, Operation.Expire, Operation.Restore, Operation.Retry,
    ];

    private readonly List<IAsyncDisposable> _stores = [];

    public static TheoryData<int> Seeds => Tier.Range(0, 39, [0]);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Seeds)), Soak]
    public Task Random_life_matches_the_model(int seed) => LiveAsync(seed, Step.OfShortLife(seed));

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Life_with_every_kind_of_copy_matches_the_model() => LiveAsync(seed: 0, Step.OfScript(seed: 0, s_copies));

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Busy_life_with_every_kind_of_copy_matches_the_model() => LiveAsync(seed: 0, Step.Busy(Step.OfScript(seed: 0, s_copies)));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var store in _stores)
            await store.DisposeAsync();
    }

    private async Task LiveAsync(int seed, Step[] steps)
    {
        var (server, trace) = (await database.StartedAsync(), new List<string>());
        var application = new Application { NewSite = (scheduler, partitions) => NewSite(server, scheduler, partitions) };
        var life = new Life(seed, application, trace.Add);

        var failure = Record.Exception(() => life.Run(steps));

        Assert.True(failure is null, $"Step {life.Begun} fails: {failure}\nThe end of its trace:\n{string.Join('\n', trace.TakeLast(30))}");
    }

    private Site NewSite(PostgresServer server, Scheduler scheduler, int partitions)
    {
        var options = new PostgresOptions
        {
            ConnectionString = server.ConnectionString, Schema = $"s{Guid.NewGuid():N}", RequiresFsync = false, Timeout = Wait.Limit,
        };
        return new Site(scheduler, partitions, ordersAcrossLedgers: true)
        {
            Ledgers = new BlockingLedgers(Open(async () => await PostgresLedgerStore.OpenAsync(options)), scheduler),
            Records = new BlockingCoordinator(Open(async () => await PostgresCoordinator.OpenAsync(options)), scheduler),
        };
    }

    private T Open<T>(Func<Task<T>> open)
        where T : IAsyncDisposable
    {
        var store = Task.Run(open).GetAwaiter().GetResult();
        _stores.Add(store);
        return store;
    }

    public sealed class Database() : SharedServer<PostgresServer>(() => PostgresServer.StartAsync()), IAsyncLifetime;
}
