using System.Diagnostics;
using System.Globalization;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;
using Xunit.Abstractions;

namespace Daybook.Postgres.Tests.Reactions;

/// <summary>What reactions cost their database. A slow machine does less in a second, so it cannot fail a rate.</summary>
[Integration, Soak]
public sealed class ReactionCostTests(ITestOutputHelper output)
{
    private const int Reactions = 50;

    /// <summary>The store's appends and sessions are left out, and its coordination records are not.</summary>
    private const string Counted = "from pg_stat_statements where query not like '%pg_stat_statements%' and query not like '%sum(next_%' " +
        "and (query not like '%daybook_store%' or query like '%records%' or query like '%guard(%wal()%')";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Fifty_reactions_cost_little_for_commands_that_they_ignore_and_less_when_idle()
    {
        await using var parts = new OpenedParts();
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements", ["autovacuum"] = "off" };
        var server = parts.Own(await PostgresServer.StartAsync(new() { Settings = settings }));
        var admin = parts.Own(await Sql.ConnectAsync(server.ConnectionString));
        await admin.QueryAsync("create extension pg_stat_statements");
        var book = parts.Own(await Builder(server.ConnectionString).OpenAsync());
        await Wait.UntilAsync(() => book.Projections.Status.Count(s => s.State == ProjectionState.Running) == 8 * Reactions, "all ran");

        await PutAsync(book, seconds: 30); // the book's records are first written after this time
        var start = await ResetAsync(admin);
        await PutAsync(book, seconds: 15);
        await AssertRateAsync(admin, "calls", 7, start);

        await Wait.UntilAsync(
            async () => await NumberAsync(admin, "select sum(next_offset) from daybook.checkpoints") == 45 * Reactions, "the sink had all");
        await book.Running.Progress.FlushAsync(default);
        await PassAsync(seconds: 10); // the published rates fall to zero
        start = await ResetAsync(admin);
        await PassAsync(seconds: 8);
        await AssertRateAsync(admin, "wal_bytes", 400, start);
    }

    private static DaybookBuilder Builder(string database) => Enumerable.Range(0, Reactions).Aggregate(
        new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(database)).AddHandlers(typeof(Boxes.BoxHandlers))
            .Configure(options => options.Partitions = 8),
        (builder, number) => builder.AddSideEffects($"ignoring{number}", typeof(Ignoring), ReactionStart.Now,
            (id, sink, parts) => new RegisteredReaction(id, new Ignoring(), ReactionStart.Now, sink, parts.Time, parts.Scheduler)));

    private static async Task PutAsync(Book book, int seconds)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var i = 0; i < seconds && await timer.WaitForNextTickAsync(); i++)
        {
            var accepted = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Boxes.Put($"box{i}", i), new(Guid.NewGuid())));
            await book.Projections.WaitForAsync("reaction:ignoring0", accepted.Position);
        }
    }

    private static async Task PassAsync(int seconds)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(seconds));
        await timer.WaitForNextTickAsync();
    }

    private static async Task<long> ResetAsync(NpgsqlConnection admin)
    {
        var start = Stopwatch.GetTimestamp();
        await admin.QueryAsync("select 1 from pg_stat_statements_reset()");
        return start;
    }

    private static async Task<double> NumberAsync(NpgsqlConnection admin, string sql) =>
        double.Parse(await admin.QueryAsync(sql), CultureInfo.InvariantCulture);

    private async Task AssertRateAsync(NpgsqlConnection admin, string column, double most, long start)
    {
        var count = await NumberAsync(admin, $"select coalesce(sum({column}), 0) {Counted}");
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        output.WriteLine(FormattableString.Invariant($"{count / seconds:F1} {column} a second"));
        output.WriteLine(await admin.QueryAsync("select calls, wal_bytes, left(query, 120) || chr(10) from pg_stat_statements"));
        Assert.True(seconds >= count / most, $"{count} {column}");
    }

    private sealed class Ignoring : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new InvalidOperationException();
    }
}
