using System.ComponentModel.DataAnnotations;
using Daybook.Embedded;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Npgsql;

namespace Daybook.Postgres.Tests.Builds;

/// <summary>What SQL sees of a projection whose code has changed, and which deploys are refused.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class ChangedCodeTests(SharedPostgres postgres) : IDisposable
{
    private const string Shown = "select points from daybook.projection_scores";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task View_of_the_declared_version_fails_once_it_is_outdated_and_returns_with_a_rollback()
    {
        const string Declared = "select points from daybook.projection_scores_v1_live";
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddTableProjection<TenPoints, Score>(), shown: "10");

        await VisitAsync(database, builder => builder.AddTableProjection<TwoPoints, Score>(), shown: "4");
        await Sql.ExecuteAsync(database, "delete from daybook.runs"); // as when their reports have aged

        var error = await Assert.ThrowsAsync<PostgresException>(() => Sql.QueryAsync(database, Declared));
        Assert.Contains("Select from the view projection_scores", error.MessageText, StringComparison.Ordinal);
        await VisitAsync(database, builder => builder.AddTableProjection<TenPoints, Score>(), shown: "30");
        Assert.Equal("30", await Sql.QueryAsync(database, Declared));
        Assert.Equal("1", await Sql.QueryAsync(database, "select version from daybook.codes order by added_at desc limit 1"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task First_query_after_a_rollback_reads_the_version_that_was_replaced()
    {
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddProjection<TenDocument, Score>());
        await VisitAsync(database, builder => builder.AddProjection<TwoDocument, Score>());
        await Sql.ExecuteAsync(database, "delete from daybook.runs"); // as when their reports have aged

        await using var book = await Builder(database).AddProjection<TenDocument, Score>().OpenAsync();

        Assert.Equal(20, (await book.ReadModel<Score>().GetAsync("ann"))!.Points);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Process_that_starts_while_the_database_is_down_continues_the_version_of_its_code()
    {
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddTableProjection<TenPoints, Score>(), shown: "10");
        var version = await VisitAsync(database, builder => builder.AddTableProjection<TwoPoints, Score>(), shown: "4");
        var nowhere = new NpgsqlConnectionStringBuilder(database) { Host = _folder["no-server"] }.ConnectionString;

        await using var book = await Builder(nowhere).AddTableProjection<TwoPoints, Score>().OpenAsync();

        Assert.Equal(version, book.Projections.Registered.Single().Version);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Visit("ann"), new CommandId(Guid.NewGuid())));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task View_that_would_block_the_switch_fails_the_start_and_one_that_would_not_follows()
    {
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddTableProjection<TenPoints, Score>(), shown: "10");
        await Sql.ExecuteAsync(database, $"create view report as {Shown}");

        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await Builder(database).AddTableProjection<Stars, Rating>().OpenAsync());

        Assert.Contains("depend on it: report", refused.Message, StringComparison.Ordinal);
        await VisitAsync(database, builder => builder.AddTableProjection<TwoPoints, Score>(), shown: "4");
        Assert.Equal("4", await Sql.QueryAsync(database, "select * from report"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Changed_raw_projection_is_refused_but_not_its_rollback()
    {
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddRawProjection<TenRaw>());

        var refused = await Assert.ThrowsAsync<DaybookException>(() => VisitAsync(database, builder => builder.AddRawProjection<TwoRaw>()));

        Assert.Contains("it has tables of its own", refused.Message, StringComparison.Ordinal);
        Assert.Contains("[HarmlessChange(", refused.Message, StringComparison.Ordinal);
        await VisitAsync(database, builder => builder.AddRawProjection<TenRaw>());
        Assert.Equal("20", await Sql.QueryAsync(database, "select sum(points) from visits"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Later_process_does_not_start_over_on_tables_that_have_outlived_the_schema()
    {
        var database = await postgres.DatabaseAsync();
        await VisitAsync(database, builder => builder.AddRawProjection<TenRaw>());
        await Sql.ExecuteAsync(database, "drop schema daybook cascade");

        await using var book = await Builder(database).AddRawProjection<TenRaw>().OpenAsync();

        await Wait.UntilAsync(
            () => book.Projections.Status.Any(status => status.Error?.Contains("visits has rows", StringComparison.Ordinal) == true),
            "the status named the table");
        Assert.Equal("10", await Sql.QueryAsync(database, "select sum(points) from visits"));
    }

    /// <returns>The version that ran.</returns>
    private async Task<int> VisitAsync(string database, Func<DaybookBuilder, DaybookBuilder> release, string? shown = null)
    {
        await using var book = await release(Builder(database)).OpenAsync();
        await book.SendAsync(new Visit("ann"), new CommandId(Guid.NewGuid()));
        await book.Projections.EnsureCaughtUpAsync("scores");
        if (shown is not null)
            Assert.Equal(shown, await Sql.QueryAsync(database, Shown));
        return book.Projections.Registered.Single().Version;
    }

    private DaybookBuilder Builder(string database) =>
        new DaybookBuilder().UseEmbedded(_folder.Path).UsePostgresProjections(database).AddHandlers(typeof(Handlers));

    [EventType("card.visited.v1")]
    public sealed record Visited;

    public sealed record Card(int Visits)
    {
        public static Card Create(Visited e) => new(1);

        public Card Apply(Visited e) => new(Visits + 1);
    }

    public sealed record Visit(string Card);

    public static class Handlers
    {
        public static Decision Handle(Visit c, Card? card) => Decision.Emit(new Visited());
    }

    public sealed record Score([property: Key] string Card, long Points);

    public sealed record Rating([property: Key] string Card, int Stars);

    public abstract class Points(int perVisit) : ITableProjection<Score>
    {
        public IEnumerable<RowChange<Score>> ChangesOf(ProjectedEvent projected) =>
            projected.Body is Visited ? [RowChange.Add(new Score(projected.Recorded.Stream.Key, perVisit))] : [];
    }

    [Projection("scores")]
    public sealed class TenPoints() : Points(10);

    [Projection("scores")]
    public sealed class TwoPoints() : Points(2);

    [Projection("scores")]
    public sealed class Stars : ITableProjection<Rating>
    {
        public IEnumerable<RowChange<Rating>> ChangesOf(ProjectedEvent projected) =>
            projected.Body is Visited ? [RowChange.Set(new Rating(projected.Recorded.Stream.Key, 5))] : [];
    }

    public abstract class Documents(int perVisit) : IDocumentProjection<Score>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Key];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) => new(key, (document?.Points ?? 0) + perVisit);
    }

    [Projection("scores")]
    public sealed class TenDocument() : Documents(10);

    [Projection("scores")]
    public sealed class TwoDocument() : Documents(2);

    public abstract class Raw(int perVisit) : IRawProjection
    {
        public async ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default)
        {
            await using var create = new NpgsqlCommand("create table if not exists public.visits (points integer)", connection);
            await create.ExecuteNonQueryAsync(cancellationToken);
        }

        public async ValueTask ApplyAsync(
            NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default)
        {
            await using var insert = new NpgsqlCommand("insert into public.visits values ($1)", connection);
            insert.Parameters.AddWithValue(perVisit * batch.Events.Count(each => each.Body is Visited));
            await insert.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    [Projection("scores")]
    public sealed class TenRaw() : Raw(10);

    [Projection("scores")]
    public sealed class TwoRaw() : Raw(2);
}
