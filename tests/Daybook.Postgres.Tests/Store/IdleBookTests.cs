using System.Diagnostics;
using System.Globalization;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.Store;

[Integration, Soak]
public sealed class IdleBookTests
{
    private static readonly string[] s_roles = ["owning", "waiting"];

    /// <summary>A slow machine sends fewer statements a second, so it cannot fail this.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Owner_and_standby_each_send_at_most_five_statements_a_second()
    {
        await using var parts = new OpenedParts();
        var settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements" };
        var server = parts.Own(await PostgresServer.StartAsync(new() { Settings = settings }));
        await server.QueryAsync(
            "create extension pg_stat_statements; create role owning login superuser; create role waiting login superuser");
        var owner = parts.Own(await BookOf(server, "owning").OpenAsync());
        parts.Own(BookOf(server, "waiting").Start());
        await owner.RegisterAsync("17", "Ann");
        await owner.SpeakAsync();
        await RenewalsAsync(server, 8);

        var start = Stopwatch.GetTimestamp();
        await server.QueryAsync("select pg_stat_statements_reset()");
        await RenewalsAsync(server, 20);

        foreach (var role in s_roles)
        {
            var sent = $"from pg_stat_statements where userid = '{role}'::regrole";
            var count = double.Parse(await server.QueryAsync($"select sum(calls) {sent}"), CultureInfo.InvariantCulture);
            Assert.True(Stopwatch.GetElapsedTime(start) >= TimeSpan.FromSeconds(count / 5),
                $"{role} sent more than five a second:\n{await server.QueryAsync($"select calls, left(query, 100) {sent}")}");
        }
    }

    private static DaybookBuilder BookOf(PostgresServer server, string role) => new DaybookBuilder()
        .UsePostgres(server.ConnectionStringTo("postgres", role), options => options with { RequiresFsync = false }).WithTalks();

    /// <summary>Waits until both processes have renewed their sessions a number of times.</summary>
    private static async Task RenewalsAsync(PostgresServer server, int count)
    {
        await using var connection = await Support.Sql.ConnectAsync(server.ConnectionString);
        Task<string> Query(string sql) => Support.Sql.QueryAsync(connection, sql);
        await Wait.UntilAsync(async () => await Query("select count(*) from daybook_store.sessions") == "2", "both had a session");
        var beats = await Query("select sum(beat) from daybook_store.sessions");
        await Wait.UntilAsync(
            async () => await Query($"select 1 from daybook_store.sessions having sum(beat) >= {beats} + {2 * count}") == "1",
            "they renewed");
    }
}
