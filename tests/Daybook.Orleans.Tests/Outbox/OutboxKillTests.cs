using System.Globalization;
using Daybook.Orleans.Silo;
using Daybook.Postgres;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Outbox;

/// <summary>With the variable <c>DAYBOOK_OUTBOX_BUG</c>, the replicas have <see cref="UnstableIds"/>, and the test must fail.</summary>
[Soak]
public sealed class OutboxKillTests(ITestOutputHelper output)
{
    private const int CutsPerKill = 3;

    private static readonly TimeSpan s_limit = 3 * Wait.Limit;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Every_row_has_its_commands_once_and_in_order_and_no_command_lacks_its_row()
    {
        await using var server = await PostgresServer.StartAsync();
        using var last = OutboxReplica.Build(server.ConnectionString);
        var database = last.Services.GetRequiredService<NpgsqlDataSource>();
        await using (var db = await last.Services.GetRequiredService<IDbContextFactory<VisitsDb>>().CreateDbContextAsync())
            await db.Database.EnsureCreatedAsync();
        await server.QueryAsync($"""
            {PostgresOutbox.CreateTableSql()};
            create table visits (id text primary key);
            create table verdicts (id text primary key, accepted boolean)
            """);

        await StormAsync(server, database);

        await last.StartAsync().WaitAsync(s_limit);
        try
        {
            await Wait.UntilAsync(
                async () => await CountAsync(database, "entity_outbox") + await CountAsync(database, "daybook_outbox") == 0,
                "the outboxes were empty", s_limit);
            await VerifyAsync(last.Services, database).WaitAsync(s_limit);
        }
        finally
        {
            await last.StopAsync();
        }
    }

    private static async Task StormAsync(PostgresServer server, NpgsqlDataSource database)
    {
        await using FaultProxy one = FaultProxy.Start(server.Port), other = FaultProxy.Start(server.Port);
        FaultProxy[] proxies = [one, other];
        var replicas = Array.ConvertAll(proxies, Start);
        try
        {
            for (var fault = 1; fault <= Tier.Size(1, 6) * (CutsPerKill + 1); fault++)
            {
                var (victim, goal) = (Random.Shared.Next(2), await CountAsync(database, "verdicts") + Random.Shared.Next(20, 100));
                await Wait.UntilAsync(async () => await CountAsync(database, "verdicts") >= goal, "commands were relayed", s_limit);
                if (fault % (CutsPerKill + 1) != 0 && !replicas[victim].HasExited)
                {
                    proxies[victim].CutAll();
                    continue;
                }
                await replicas[victim].KillAsync();
                await replicas[victim].DisposeAsync();
                replicas[victim] = Start(proxies[victim]);
            }
        }
        finally
        {
            foreach (var replica in replicas)
                await replica.DisposeAsync();
        }

        ServerProcess Start(FaultProxy proxy) => ServerProcess.Start(
            "dotnet", [typeof(OutboxReplica).Assembly.Location, OutboxReplica.Mode, $"{server.ConnectionString};Port={proxy.Port}"]);
    }

    private async Task VerifyAsync(IServiceProvider services, NpgsqlDataSource database)
    {
        var (book, rows) = (services.GetRequiredService<IDaybook>(), await QueryAsync(database, "select id from visits"));
        var stamped = await book.Streams.ReadAllAsync().Select(e => e.Recorded.Stream.Key).Distinct().ToListAsync();
        var letters = await services.GetRequiredService<IDeadLetters>().ListAsync("outbox");
        output.WriteLine($"{rows.Count} rows, {letters.Count} letters, {await CountAsync(database, "verdicts")} awaited outcomes");

        Assert.Empty(stamped.Except(rows));
        foreach (var row in rows)
            Assert.Equal((row, "123"), (row, (await book.ReadAsync<Visit>(row)).State?.Stamps));
        Assert.Equal(
            rows.Where(row => row.EndsWith(OutboxReplica.Unlucky, StringComparison.Ordinal))
                .Select(row => $"The command for 'visit/{row}' was rejected as 'zero'.").Order(),
            letters.Select(letter => letter.Error).Order());
        Assert.Empty(await QueryAsync(database, "select id from verdicts where accepted <> (id in (select id from visits))"));
        Assert.NotEqual(0, await CountAsync(database, "verdicts where not accepted"));
    }

    private static async Task<int> CountAsync(NpgsqlDataSource database, string rows) =>
        int.Parse((await QueryAsync(database, $"select count(*)::text from {rows}"))[0], CultureInfo.InvariantCulture);

    private static async Task<List<string>> QueryAsync(NpgsqlDataSource database, string sql)
    {
        await using var command = database.CreateCommand(sql);
        await using var reader = await command.ExecuteReaderAsync();
        var values = new List<string>();
        while (await reader.ReadAsync())
            values.Add(reader.GetString(0));
        return values;
    }
}
