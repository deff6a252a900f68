using Daybook.EntityFrameworkCore;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.Outbox;

/// <summary>Callers hold every connection of the pool while they queue and wait.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class OutboxPoolTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(1), InlineData(2)]
    public async Task Contexts_get_their_outcomes_from_a_tiny_pool(int size)
    {
        await using var source = NpgsqlDataSource.Create($"{await postgres.DatabaseAsync()};Pooling=true;MaxPoolSize={size};Timeout=60");
        await using var club = new ClubHost();
        await club.StartAsync(options => options.UseNpgsql(source));
        await club.EmptiedAsync();

        await Task.WhenAll(Enumerable.Range(0, 6).Select(async number =>
        {
            await using var db = club.Open();
            if (size > 1)
                await db.Database.OpenConnectionAsync();
            var queued = db.Enqueue(new Jot($"d{number}", "a"));
            await db.SaveChangesAsync();
            Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync());
        }));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_keys_and_relay_work_while_the_application_holds_the_shared_pool()
    {
        var database = await postgres.DatabaseAsync();
        await Sql.QueryAsync(database, $"create schema app; {PostgresOutbox.CreateTableSql(schema: "app")}; select 1");
        await using var source = new NpgsqlDataSourceBuilder($"{database};Pooling=true;MaxPoolSize=10;Timeout=60;No Reset On Close=true")
            .UsePhysicalConnectionInitializer(_ => { }, async connection =>
            {
                await using var command = new NpgsqlCommand("set search_path = app", connection);
                await command.ExecuteNonQueryAsync();
            }).Build();
        await using var book = await new DaybookBuilder()
            .UsePostgres(source, options => options with { RequiresFsync = false, LeaseTime = Wait.Limit })
            .AddHandlers(typeof(DiaryHandlers)).AddPostgresOutbox(source)
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit).OpenAsync();

        await Task.WhenAll(Enumerable.Range(0, 25).Select(async number =>
        {
            await using var connection = await source.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            await transaction.EnqueueAsync(book, new Jot($"d{number}", "a"));
            var queued = await transaction.EnqueueAsync(book, new Sign($"d{number}", "Annabel"));
            await (number % 5 == 0 ? transaction.RollbackAsync() : transaction.CommitAsync());
            Assert.IsType(number % 5 == 0 ? typeof(Outcome.Rejected) : typeof(Outcome.Accepted), await queued.OutcomeAsync());
        }));
    }
}
