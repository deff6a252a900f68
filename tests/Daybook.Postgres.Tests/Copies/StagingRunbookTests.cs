using System.Collections.Concurrent;
using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.History;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using static Daybook.Postgres.Tests.Store.OpenedParts;

namespace Daybook.Postgres.Tests.Copies;

/// <summary>Runs the commands of "A staging copy" in docs/deploy/postgres.md in a shell, while production is running.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class StagingRunbookTests(SharedPostgres postgres)
{
    private static readonly string[] s_steps = Runbook.StepsOf("A staging copy");

    [SkippableFact(typeof(MissingToolException))]
    public async Task Copy_on_another_cluster_works_and_sends_nothing_until_it_is_told_to()
    {
        await using var parts = new OpenedParts();
        var source = await postgres.DatabaseAsync();
        var target = parts.Own(await PostgresServer.StartAsync(new() { Fsync = true })).ConnectionString;
        var (sent, sentByCopy) = (new Mailbox(), new Mailbox());
        var production = parts.Own(await OpenAsync(source, sent));
        await production.Projections.WaitForAsync("reaction:mail", await PourAsync(production, 1, level: 1));

        Assert.Equal(2, s_steps.Length);
        Assert.Contains("is now a separate book", await RunAsync(s_steps[0], source, target), StringComparison.Ordinal);
        Assert.Equal("0", await Sql.QueryAsync(target, "select count(*) from daybook_store.sessions"));
        var staging = parts.Own(await OpenAsync(target, sentByCopy));
        await PourAsync(staging, 10, level: 11);
        await PourAsync(production, 100, level: 101);
        var head = await production.Streams.HeadAsync();
        await FailsAsync(ErrorCode.OtherBook, "belongs to book", () => staging.Streams.SubscribeAsync(head).FirstAsync().AsTask());
        Assert.True(await staging.Admin.AreSideEffectsOffAsync());
        Assert.Empty(sentByCopy);

        await RunAsync(s_steps[1], source, target);
        await Wait.UntilAsync(() => !sentByCopy.IsEmpty, "the running copy has noticed");
        Assert.Equal([10], sentByCopy);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Copy_of_a_closed_database_starts_once_it_is_adopted()
    {
        var original = await postgres.DatabaseAsync() + ";Pooling=false";
        await (await OpenAsync(original, new Mailbox())).DisposeAsync();
        var name = new NpgsqlConnectionStringBuilder(original).Database;
        var server = await postgres.StartedAsync();
        await server.QueryAsync($"create database {name}_moved template {name}");
        var copy = server.ConnectionStringTo($"{name}_moved");

        await FailsAsync(ErrorCode.InvalidArgument, "daybook copy adopt", () => OpenAsync(copy, new Mailbox()).AsTask());
        await PostgresCopy.AdoptAsync(OptionsFor(copy));

        await using var book = await OpenAsync(copy, new Mailbox());
        await book.Projections.WaitForAsync("reaction:mail", await PourAsync(book, 1, level: 1));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Running_book_is_refused_and_continues()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await OpenAsync(database, new Mailbox());

        await FailsAsync(ErrorCode.AlreadyInUse, "is running: process", () => PostgresCopy.SeparateAsync(OptionsFor(database)));

        await book.Projections.WaitForAsync("reaction:mail", await PourAsync(book, 1, level: 1));
        Assert.False(await book.Admin.AreSideEffectsOffAsync());
    }

    private static ValueTask<Book> OpenAsync(string database, Mailbox sent) => new DaybookBuilder()
        .UsePostgres(database, options => options with { RequiresFsync = false }).Configure(o => o.Partitions = 2)
        .AddHandlers(typeof(JarHandlers)).AddProjection<JarLevels, JarLevel>().AddReaction<Mail>()
        .OpenAsync(new ServiceCollection().AddSingleton(sent).BuildServiceProvider());

    /// <summary>Pours into a jar, and compares its read model.</summary>
    private static async Task<Position> PourAsync(Book book, int amount, int level)
    {
        var poured = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pour("a", "b", amount), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync(JarLevels.Name, poured.Position);
        Assert.Equal(level, (await book.ReadModel<JarLevel>().GetAsync("jar/b"))!.Amount);
        return (await book.Streams.ReadAsync(new StreamId("jar/b")).LastAsync()).Position;
    }

    private static Task<string> RunAsync(string commands, string production, string staging) =>
        Runbook.RunAsync(commands, $"PRODUCTION={UrlOf(production)}", $"STAGING={UrlOf(staging)}");

    private static string UrlOf(string database)
    {
        var parts = new NpgsqlConnectionStringBuilder(database);
        return $"postgres://{parts.Username}@{parts.Host}:{parts.Port}/{parts.Database}";
    }

    private sealed class Mailbox : ConcurrentQueue<int>;

    [Reaction("mail")]
    private sealed class Mail(Mailbox sent) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Poured { Amount: > 0 };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            sent.Enqueue(((Poured)context.Event).Amount);
            return default;
        }
    }
}
