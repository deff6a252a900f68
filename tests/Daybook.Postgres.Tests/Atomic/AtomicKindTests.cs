using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Postgres.Tests.Builds;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Postgres.Tests.Atomic;

/// <summary>Atomic projections of entities and of Marten's documents, and the commands of an operator.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class AtomicKindTests(SharedPostgres postgres) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Entities_show_whole_transactions(bool isPostgres)
    {
        var database = isPostgres ? await postgres.DatabaseAsync() : null;
        await using var services = new ServiceCollection().AddDbContextFactory<Pantry>(options => _ = database is null
            ? options.UseSqlite($"Data Source={_folder["read-models.db"]};Pooling=false")
            : options.UseNpgsql(database)).BuildServiceProvider();
        var builder = JarBook.In(_folder.Path).AddEntityProjection<JarEntities>();
        await using var book = await (database is null ? builder : builder.UsePostgresProjections(database)).OpenAsync(services);

        Assert.Equal(new JarLevel(0, await book.PourManyAsync(each: 15, TotalAsync)), await TotalAsync());

        async Task<JarLevel> TotalAsync()
        {
            await using var pantry = await services.GetRequiredService<IDbContextFactory<Pantry>>().CreateDbContextAsync();
            return JarBook.Sum(await pantry.Jars.Select(jar => new JarLevel(jar.Amount, jar.Changes)).AsAsyncEnumerable().ToListAsync());
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Documents_of_Marten_show_whole_transactions_and_are_verified()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await JarBook.In(_folder.Path).UsePostgresProjections(database).AddMartenProjection<JarDocuments>()
            .OpenAsync();
        await using var store = global::Marten.DocumentStore.For(
            options => options.ReadProjection(new JarDocuments()).Connection(database));

        Assert.Equal(new JarLevel(0, await book.PourManyAsync(each: 15, TotalAsync)), await TotalAsync());
        Assert.Contains("matches its events", await Node.DoAsync(database, "verify jars"), StringComparison.Ordinal);

        async Task<JarLevel> TotalAsync()
        {
            await using var session = store.QuerySession();
            var jars = await global::Marten.QueryableExtensions.ToListAsync(session.Query<JarRow>());
            return JarBook.Sum([.. jars.Select(jar => new JarLevel(jar.Amount, jar.Changes))]);
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Verify_and_rebuild_work_under_traffic_and_readers_see_whole_transactions_throughout()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await OpenAsync(database);
        var changes = await book.PourManyAsync(each: 20, book.TotalAsync);

        foreach (var (command, says) in new[] { ("verify jars", "matches its events"), ("rebuild jars", "shown"), ("back jars", "shown") })
        {
            var doing = Node.DoAsync(database, command);
            while (!doing.IsCompleted)
                changes += await book.PourManyAsync(each: 5, book.TotalAsync);
            Assert.Contains(says, await doing, StringComparison.Ordinal);
        }
        await Node.DoAsync(database, "drop jars --build 3");

        Assert.Equal(new JarLevel(0, changes), await book.TotalAsync());
        Assert.Equal("1", await Sql.QueryAsync(database, "select build from daybook.positions"));
        await Sql.ExecuteAsync(database, "delete from daybook.projection_jars_v1 where key = 'jar/j3'");
        var (code, output, _) = await Node.TryAsync(database, "verify jars");
        Assert.Equal((1, true), (code, output.Contains("jar/j3", StringComparison.Ordinal)));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_shows_where_it_is_parked_and_retries_and_skips_there()
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await OpenAsync(database);
        var cursed = await book.PourAsync(1, 2, JarLevels.Poison);
        await book.BecomesAsync(ProjectionState.Parked);
        var skip = $"skip jars {book.Projections.Status.Single(status => status.ParkedAt is not null).ParkedAt!.Position}";

        await AdvisesSkipAsync();
        await Node.DoAsync(database, "unpark jars");
        await AdvisesSkipAsync();
        await Node.DoAsync(database, skip);

        await book.ShowsAsync(cursed);
        Assert.Equal(new JarLevel(-JarLevels.Poison, 1), await book.TotalAsync());

        Task AdvisesSkipAsync() => Wait.UntilAsync(
            async () => await Node.TryAsync(database, "status jars") is { Code: 1 } status
                && status.Output.Contains(skip, StringComparison.Ordinal),
            $"the status said '{skip}'");
    }

    private ValueTask<Book> OpenAsync(string database) => JarBook.In(_folder.Path).AddProjection<JarLevels, JarLevel>()
        .UsePostgresProjections(database, options => options with { RebuildShare = 1 }).OpenAsync();
}
