using Daybook.Postgres.Pooling;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Postgres.Tests.Vanishing;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using static Daybook.Postgres.Tests.Pooling.ConnectionCountTests;

namespace Daybook.Postgres.Tests.Pooling;

/// <summary>One consumer keeps every connection that it gets. No timeout takes them away within a test.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class StarvationTests(SharedPostgres postgres)
{
    private const int Talks = 64;
    private const string Patient = "Timeout=600;Command Timeout=600";

    [SkippableFact(typeof(MissingToolException))]
    public Task Locked_table_stops_no_other_consumer() => Locked_table_stops_no_other_consumer_in_a_small_pool("book", 20);

    [SkippableTheory(typeof(MissingToolException)), Soak, InlineData("book", 4), InlineData("source", 10), InlineData("sink", 6)]
    public async Task Locked_table_stops_no_other_consumer_in_a_small_pool(string pool, int size)
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync(), settings: $"Maximum Pool Size={size};{Patient}");
        var book = site.Parts.Own(await BookOf(site, pool).OpenAsync());
        await SpeakAsync(book, round: 1);
        await Wait.UntilAsync(async () => (await book.ReadModel<Heard>().GetAsync("all"))?.Count == 2 * Talks, "it had caught up");
        var foreign = site.Parts.Own(await Sql.ConnectAsync(site.Admin));
        await foreign.QueryAsync("begin; lock daybook.projection_spoken");
        var queries = Task.WhenAll(Enumerable.Range(0, 30).Select(_ => book.ReadModel<Heard>().GetManyAsync(["all"]).AsTask()));
        await site.SessionAsync("wait_event_type = 'Lock'");

        await SpeakAsync(book, round: 2);
        await SpeakAsync(book, round: 3);

        Assert.False(queries.IsCompleted);
        await foreign.QueryAsync("commit");
        await queries.WaitAsync(Wait.Limit);
        await Wait.UntilAsync(async () => (await book.ReadModel<Heard>().GetAsync("all"))?.Count == 6 * Talks, "it had caught up again");
    }

    /// <summary>EF Core and Marten projections also run their code inside the transaction.</summary>
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Projection_that_hangs_in_its_transactions_stops_no_other_consumer()
    {
        await using var site = await Site.StartAsync(await postgres.StartedAsync(), settings: $"Maximum Pool Size=10;{Patient}");
        var hung = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var services = site.Parts.Own(new ServiceCollection().AddSingleton(hung).BuildServiceProvider());
        var book = site.Parts.Own(await BookOf(site, "source").AddRawProjection<Hanging>().OpenAsync(services));

        await SpeakAsync(book, round: 1);
        await hung.Task.WaitAsync(Wait.Limit);
        await SpeakAsync(book, round: 2);
    }

    [Theory, InlineData(false, 7), InlineData(true, 1)]
    public async Task Consumer_that_takes_all_it_can_leaves_a_place_for_each_use(bool isFollower, int writers)
    {
        var budget = new ConnectionBudget(StorePools.Of(OpenedParts.OptionsFor("Host=127.0.0.1")), () => isFollower);
        Assert.Equal(writers, await TakeAllAsync(ConnectionUse.Writer));
        Assert.Equal(8 - writers, await TakeAllAsync(ConnectionUse.Query));
        var waiting = budget.TryEnterAsync(ConnectionUse.Writer, "greedy", Wait.Limit, default).AsTask();

        foreach (var use in new[] { ConnectionUse.Writer, ConnectionUse.Query })
            Assert.True(await budget.TryEnterAsync(use, "other", TimeSpan.Zero, default));

        Assert.False(waiting.IsCompleted);
        budget.Leave(ConnectionUse.Writer, "greedy");
        Assert.True(await waiting);

        async Task<int> TakeAllAsync(ConnectionUse use) =>
            await budget.TryEnterAsync(use, "greedy", TimeSpan.Zero, default) ? 1 + await TakeAllAsync(use) : 0;
    }

    private static DaybookBuilder BookOf(Site site, string pool)
    {
        var (builder, options) = (new DaybookBuilder(), OpenedParts.OptionsFor(site.Healthy));
        if (pool == "source")
            options = options with { ConnectionString = null, DataSource = site.Parts.Own(NpgsqlDataSource.Create(site.Healthy)) };
        return (pool == "sink" ? builder.UseMemory().UsePostgresProjections(site.Healthy) : builder.UsePostgres(options)).WithTalks()
            .AddHandlers(typeof(Prompting)).AddTimers().AddProjection<Echoes, Echo>().AddReaction<Thanking>()
            .Configure(book => book.Partitions = 16);
    }

    /// <summary>Speaks in each talk, directly and by a timer, and waits for another read model and a reaction.</summary>
    private static async Task SpeakAsync(Book book, int round)
    {
        var outcomes = await Task.WhenAll(
            Enumerable.Range(0, Talks).Select(n => book.SendAsync(new Prompt($"{n}"), new CommandId(Guid.NewGuid())).AsTask()));
        await Wait.UntilAsync(
            async () => await book.ReadModel<Echo>().QueryAsync().CountAsync(echo => echo.Value.Count == 2 * round).AsTask()
                .WaitAsync(Wait.Limit) == Talks,
            $"the other read model had round {round}");
        foreach (var outcome in outcomes)
            await book.Projections.WaitForAsync("reaction:thanking", Assert.IsType<Outcome.Accepted>(outcome).Position);
    }

    internal sealed record Prompt(string Talk);

    internal static class Prompting
    {
        public static Decision Handle(Prompt command, Talk? talk, CommandContext context) =>
            Decision.Emit(new Said("now")).Schedule(new Speak(command.Talk, "later"), context.Time, "speak");
    }

    [Projection("hanging")]
    internal sealed class Hanging(TaskCompletionSource hung) : IRawProjection
    {
        public ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) => default;

        public async ValueTask ApplyAsync(
            NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            hung.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }
}
