using Daybook.Postgres.Pooling;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Postgres.Tests.Vanishing;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Postgres.Tests.Pooling;

/// <summary>A book with 32 partitions, each with three projections, two reactions and timers.</summary>
[Integration]
public sealed class ConnectionCountTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string StandbyWatches =
        "select pid from pg_stat_activity where application_name = 'standby' and wait_event = 'PgSleep'";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Owner_has_at_most_20_connections_and_a_standby_4()
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync());
        using var done = new CancellationTokenSource();
        var counting = PeaksAsync(site, done.Token);
        var owner = site.Parts.Own(await BookOf(OpenedParts.OptionsFor($"{site.Healthy};Application Name=owner")).OpenAsync());
        site.Parts.Own(BookOf(OpenedParts.OptionsFor($"{site.Healthy};Application Name=standby")).Start());

        await WorkAsync(owner);
        await Wait.UntilAsync(
            async () => await Sql.QueryAsync(site.Admin, "select count(*) from daybook_store.sessions") == "2", "both had a session");
        await done.CancelAsync();

        var (ofOwner, ofStandby, standbyWasSlow) = await counting;
        Assert.InRange(ofOwner, 8, 20);
        Assert.InRange(ofStandby, 1, standbyWasSlow ? 5 : 4); // the watch over a slow statement has a connection of its own
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Search_for_vacant_versions_shares_the_limit_of_the_projections()
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync());
        var sink = site.Parts.Own(new PostgresProjections(new PostgresProjectionOptions { ConnectionString = site.Healthy }));
        var writers = new List<NpgsqlConnection>();
        while (writers.Count < sink.Database.Pool.Budget.MostOf(ConnectionUse.Writer))
            writers.Add(site.Parts.Own(await sink.Database.OpenAsync(default)));

        var search = ((IVersionedSink)sink).ReadVersionsAsync([new("echoes", 1)], isBackground: true, default).AsTask();
        Assert.Empty(await ((IVersionedSink)sink).ReadVersionsAsync([new("echoes", 1)], isBackground: false, default));
        Assert.False(search.IsCompleted);

        await writers[0].CloseAsync();
        Assert.Empty(await search);
    }

    [SkippableTheory(typeof(MissingToolException)), Soak, InlineData(false, 4), InlineData(false, 40), InlineData(true, 10)]
    public async Task Book_works_with_a_pool_of_the_size_that_the_application_chooses(bool isDataSource, int size)
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync(), settings: $"Maximum Pool Size={size}");
        var options = OpenedParts.OptionsFor(site.Healthy);
        if (isDataSource)
            options = options with { ConnectionString = null, DataSource = site.Parts.Own(NpgsqlDataSource.Create(site.Healthy)) };

        await WorkAsync(site.Parts.Own(await BookOf(options).OpenAsync()));

        Assert.InRange(await site.CountAsync("true"), 1, Math.Max(size, 12));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Commands_and_leases_continue_while_projections_and_queries_hold_all_that_they_may()
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync());
        var options = OpenedParts.OptionsFor(site.Healthy) with { LeaseTime = TimeSpan.FromSeconds(5) };
        var book = site.Parts.Own(await BookOf(options).OpenAsync());
        await WorkAsync(book);
        var foreign = site.Parts.Own(await Sql.ConnectAsync(site.Admin));
        await foreign.QueryAsync("begin; lock daybook.checkpoints, daybook.projection_spoken");
        var queries = Task.WhenAll(Enumerable.Range(0, 30).Select(_ => book.ReadModel<Heard>().GetManyAsync(["all"]).AsTask()));
        await SendAsync(book, "blocked");
        await Wait.UntilAsync(async () => await site.CountAsync("wait_event_type = 'Lock'") >= 10, "the pool was used up");

        var beat = await Sql.QueryAsync(site.Admin, "select beat from daybook_store.sessions");
        await SendAsync(book, "later");
        await Wait.UntilAsync(
            async () => await Sql.QueryAsync(site.Admin, $"select beat > {beat} from daybook_store.sessions") == "True", "it renewed");

        Assert.InRange(await site.CountAsync("true"), 10, 20);
        await foreign.QueryAsync("commit");
        await ((Task)queries).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await CountedAsync(book, 3 * 64);
    }

    private static DaybookBuilder BookOf(PostgresOptions options) => new DaybookBuilder().UsePostgres(options).WithTalks().AddTimers()
        .AddProjection<Echoes, Echo>().AddRawProjection<Counting>().AddReaction<Greeting>().AddReaction<Thanking>()
        .Configure(book => book.Partitions = 32);

    private static Task SendAsync(Book book, string prefix) => Task.WhenAll(Enumerable.Range(0, 64).Select(async n =>
    {
        await book.RegisterAsync($"{prefix}{n}", "Ann");
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak($"{prefix}{n}", "words"), new CommandId(Guid.NewGuid())));
    })).WaitAsync(Wait.Limit);

    private static async Task WorkAsync(Book book)
    {
        await SendAsync(book, "first");
        await Wait.UntilAsync(
            () => book.Projections.Status.All(run => run.State == ProjectionState.Running && run.Checkpoint >= run.Head), "all caught up");
        await CountedAsync(book, 64);
    }

    private static Task CountedAsync(Book book, int count) =>
        Wait.UntilAsync(async () => (await book.ReadModel<Heard>().GetAsync("all"))?.Count == count, $"the read model had {count}");

    private static async Task<(int Owner, int Standby, bool StandbyWasSlow)> PeaksAsync(Site site, CancellationToken done)
    {
        await using var connection = await Sql.ConnectAsync(site.Admin);
        var (owner, standby, wasSlow) = (0, 0, false);
        do
        {
            var names = (await connection.QueryAsync("select application_name from pg_stat_activity")).Split(' ');
            owner = Math.Max(owner, names.Count(name => name == "owner"));
            standby = Math.Max(standby, names.Count(name => name == "standby"));
            wasSlow |= await connection.QueryAsync(StandbyWatches) != "";
            await Task.Delay(20, CancellationToken.None);
        }
        while (!done.IsCancellationRequested);
        return (owner, standby, wasSlow);
    }

    internal sealed record Echo(int Count);

    [Projection("echoes")]
    internal sealed class Echoes : IDocumentProjection<Echo>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Echo? Apply(string key, Echo? echo, ProjectedEvent projected) => new((echo?.Count ?? 0) + 1);
    }

    [Projection("counting")]
    internal sealed class Counting : IRawProjection
    {
        public ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) => default;

        public async ValueTask ApplyAsync(
            NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            await connection.QueryAsync("select 1 from pg_sleep(0.02)");
    }

    [Reaction("greeting")]
    internal sealed class Greeting : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is GuestRegistered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("thanking")]
    internal sealed class Thanking : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Said;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }
}
