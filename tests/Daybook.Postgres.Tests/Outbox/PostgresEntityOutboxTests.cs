using System.Text;
using System.Transactions;
using Daybook.EntityFrameworkCore;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.Outbox;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class PostgresEntityOutboxTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Strategy_that_repeats_a_committed_transaction_causes_one_effect()
    {
        var database = await postgres.DatabaseAsync();
        await using var proxy = FaultProxy.Start(new NpgsqlConnectionStringBuilder(database).Port);
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(
            $"{database};Port={proxy.Port};Pooling=false", npgsql => npgsql.EnableRetryOnFailure(9, TimeSpan.FromMilliseconds(10), null)));
        await using var db = club.Open();
        var (strategy, id) = (db.Database.CreateExecutionStrategy(), ClubHost.NewId());

        LoseNextAcknowledgement(proxy);
        db.Enqueue(new Jot("ann", "a"));
        var saved = db.Enqueue(new Jot("ann", "b"));
        await db.SaveChangesAsync();
        Assert.IsType<Outcome.Accepted>(await saved.OutcomeAsync());

        LoseNextAcknowledgement(proxy);
        await strategy.ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            Assert.Matches("pass it to Enqueue", Assert.Throws<DaybookException>(() => db.Enqueue(new Jot("ann", "x"))).Message);
            db.Enqueue(new Jot("ann", "c"), id);
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        });
        await club.EmptiedAsync();

        Assert.Equal("6", await Sql.QueryAsync(database, "select last_value from daybook_outbox_id_seq")); // each was written twice
        Assert.Equal("abc", await club.TextAsync("ann"));
        Assert.Empty(await club.Book.DeadLetters.ListAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Ambient_and_borrowed_transactions_decide_whether_a_command_is_sent()
    {
        var database = await postgres.DatabaseAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(database));
        QueuedCommand abandoned, completed;
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            abandoned = await club.QueueAsync(new Jot("ann", "x"));
        using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            completed = await club.QueueAsync(new Jot("ann", "a"));
            scope.Complete();
        }
        Assert.True(await abandoned.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.IsType<Outcome.Accepted>(await completed.OutcomeAsync());

        await using var db = club.Open();
        await db.Database.OpenConnectionAsync();
        await using var own = await db.Database.GetDbConnection().BeginTransactionAsync();
        await db.Database.UseTransactionAsync(own);
        var borrowed = db.Enqueue(new Jot("ann", "b"));
        await db.SaveChangesAsync();
        Assert.IsType<Outcome.InDoubt>(await borrowed.OutcomeAsync());
        await own.CommitAsync();

        Assert.IsType<Outcome.Accepted>(await borrowed.OutcomeAsync());
        Assert.Equal("ab", await club.TextAsync("ann"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Retry_does_not_commit_without_a_command_that_was_queued_before_the_strategy()
    {
        var database = await postgres.DatabaseAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure(3, TimeSpan.Zero, null)));
        await using var db = club.Open();
        var attempts = 0;
        db.Enqueue(new Jot("ann", "a"));

        var error = await Assert.ThrowsAsync<DaybookException>(() => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            await db.SaveChangesAsync();
            await db.SaveChangesAsync();
            if (++attempts == 1)
                throw new TimeoutException();
            await transaction.CommitAsync();
        }));

        Assert.Matches("would commit without it", error.Message);
        Assert.Equal(1, attempts);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Another_connection_string_is_accepted_only_if_it_leads_to_the_same_table()
    {
        var database = await postgres.DatabaseAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(database));
        await using ClubDb same = club.Open(), other = club.Open();
        await same.Database.ExecuteSqlRawAsync("create schema north; create table north.daybook_outbox (like daybook_outbox)");
        same.Database.SetConnectionString($"{database};Search Path=south,public");
        other.Database.SetConnectionString($"{database};Search Path=north,public");

        Assert.Matches("or schema", Assert.Throws<DaybookException>(() => other.Enqueue(new Jot("ann", "x"))).Message);
        var queued = same.Enqueue(new Jot("ann", "a"));
        await same.SaveChangesAsync();
        Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync());

        same.Enqueue(new Jot("ann", "y"));
        await using var redirected = await same.Database.BeginTransactionAsync();
        await same.Database.ExecuteSqlRawAsync("set local search_path = north");
        Assert.Matches("or schema", (await Assert.ThrowsAsync<DbUpdateException>(() => same.SaveChangesAsync())).InnerException!.Message);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Standby_learns_each_kind_of_outcome()
    {
        await using var club = new ClubHost();
        var database = await postgres.DatabaseAsync();
        Action<DaybookBuilder> configure = book => book.AddHandlers(typeof(DiaryHandlers))
            .UsePostgres(database, options => options with { RequiresFsync = false, LeaseTime = Servers.Wait.Limit });
        await club.StartAsync(book: configure);
        await club.QueueAsync(new Sign("dan", "Daniel")); // a standby can check its key store only once the book has a key
        await using var standby = new ClubHost(club);
        await standby.StartAsync(book: configure);
        await using var db = standby.Open();
        var undone = db.Enqueue(new Jot("ann", "x"));
        await using (await db.Database.BeginTransactionAsync())
            await db.SaveChangesAsync();
        var accepted = db.Enqueue(new Jot("ann", "a"), ClubHost.NewId());
        var (rejected, failed) = (db.Enqueue(new Amend("bob", "b")), db.Enqueue(new Sign("cy", "Cyril")));
        await db.SaveChangesAsync();

        Assert.IsType<Outcome.Accepted>(await accepted.OutcomeAsync());
        Assert.True(await rejected.OutcomeAsync() is Outcome.Rejected { Reason: "not-found" });
        Assert.True(await undone.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.Equal(ErrorCode.HandlerFailed, (await Assert.ThrowsAsync<DaybookException>(() => failed.OutcomeAsync().AsTask())).Code);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Retry_of_a_first_save_keeps_the_command_that_came_with_its_entity()
    {
        var database = await postgres.DatabaseAsync();
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(database, npgsql => npgsql.EnableRetryOnFailure(3, TimeSpan.Zero, null)));
        await using var db = club.Open();
        db.Add(new ClubMember { Id = "ann" });
        QueuedCommand? queued = null;

        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            if (queued is null) // as with domain events, which are cleared once they are queued
            {
                queued = db.Enqueue(new Jot("ann", "a"), ClubHost.NewId());
                throw new TimeoutException();
            }
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        });

        Assert.IsType<Outcome.Accepted>(await queued!.OutcomeAsync());
    }

    private static void LoseNextAcknowledgement(FaultProxy proxy) => proxy.BeforeClients = bytes =>
    {
        if (Encoding.ASCII.GetString(bytes.Span).Contains("COMMIT\0", StringComparison.Ordinal))
        {
            proxy.BeforeClients = null;
            proxy.CutAll();
        }
        return Task.CompletedTask;
    };
}
