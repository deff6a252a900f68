using System.Diagnostics;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas as processes on one PostgreSQL database. Their clients never retry.</summary>
[Soak]
public sealed class PostgresReplicaTests(ITestOutputHelper output)
{
    private const int Partitions = 8;

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rolling_update_fails_and_doubles_no_command(bool spreads)
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var old1 = await StartAsync(postgres, spreads);
        await old1.WorkAsync();
        await using var old2 = await StartAsync(postgres, spreads);
        await old2.WorkAsync();

        await using var new1 = await StartAsync(postgres, spreads);
        await new1.WorkAsync();
        var coins = await StopAsync(old1);
        await using var new2 = await StartAsync(postgres, spreads);
        await new2.WorkAsync();
        coins += await StopAsync(old2);

        await Task.WhenAll(new1.ProgressAsync(), new2.ProgressAsync());
        coins += await new1.RestAsync() + await new2.RestAsync();
        Assert.Equal(coins, await new2.CoinsAsync());
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Kill_or_freeze_of_an_owner_fails_and_doubles_no_command(bool spreads, bool freezes)
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var owner = await StartAsync(postgres, spreads);
        await owner.OwnsAsync(Partitions);
        await using var other = await StartAsync(postgres, spreads);
        await other.OwnsAsync(spreads ? Partitions / 2 : 0);
        await other.WorkAsync();

        var failed = Stopwatch.GetTimestamp();
        await (freezes ? owner.Process.PauseAsync() : owner.Process.KillAsync());
        await other.OwnsAsync(Partitions);
        await other.ProgressAsync();
        output.WriteLine($"Commands succeeded again after {Stopwatch.GetElapsedTime(failed).TotalSeconds:F1} s; the lease time is 5 s.");

        await using var replacement = await StartAsync(postgres, spreads); // it joins only once the old owner is declared dead
        await replacement.WorkAsync();
        if (freezes)
            owner.Process.Resume();
        await owner.ExitAsync();
        await other.ProgressAsync();
        Assert.Equal(await other.RestAsync() + await replacement.RestAsync(), await replacement.CoinsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Replicas_that_cannot_reach_each_other_survive_a_deploy_and_a_kill_and_double_no_command()
    {
        using DeadEnd address = new(), other = new();
        await using var postgres = await PostgresServer.StartAsync();
        await using var old = await ReplicaProcess.StartAsync(postgres.ConnectionString, $"at:{address.Port}");
        await old.WorkAsync();
        await using var twin = await ReplicaProcess.StartAsync(postgres.ConnectionString, $"at:{address.Port}");
        await twin.WorkAsync();
        await old.OwnsAsync(Partitions);

        var coins = await StopAsync(old);
        await twin.OwnsAsync(Partitions);
        await using var next = await ReplicaProcess.StartAsync(postgres.ConnectionString, $"at:{other.Port}");
        await next.WorkAsync();
        coins += await twin.RestAsync();
        await twin.Process.KillAsync();

        await next.ProgressAsync();
        Assert.Equal(coins + await next.RestAsync(), await next.CoinsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Statement_in_the_manual_rotates_the_certificate_and_fails_no_command()
    {
        var rotate = File.ReadLines(Checkout.PathOf("docs", "deploy", "security.md"))
            .Single(line => line.StartsWith("delete from", StringComparison.Ordinal));
        await using var postgres = await PostgresServer.StartAsync();
        await using var first = await StartAsync(postgres, spreads: true);
        await using var second = await StartAsync(postgres, spreads: true);
        await second.WorkAsync();
        await using var database = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var delete = database.CreateCommand(rotate);

        Assert.Equal(1, await delete.ExecuteNonQueryAsync());
        await Wait.UntilAsync(async () => await delete.ExecuteNonQueryAsync() == 1, "the replicas have made a new certificate");

        await second.ProgressAsync();
        Assert.Equal(await second.RestAsync(), await first.CoinsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Only_replica_is_replaced_after_a_kill()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var killed = await StartAsync(postgres);
        await killed.WorkAsync();
        var coins = await killed.RestAsync();
        await killed.Process.KillAsync();

        await using var next = await StartAsync(postgres);

        Assert.Equal(coins, await next.CoinsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Replicas_survive_a_crash_of_the_database()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var owner = await StartAsync(postgres);
        await owner.OwnsAsync(Partitions);
        await using var other = await StartAsync(postgres);
        await Task.WhenAll(owner.WorkAsync(), other.WorkAsync());

        await postgres.RestartAsync();

        await Task.WhenAll(owner.ProgressAsync(), other.ProgressAsync());
        Assert.Equal(await owner.RestAsync() + await other.RestAsync(), await other.CoinsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Replica_stops_while_the_database_is_down()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var owner = await StartAsync(postgres);
        await owner.OwnsAsync(Partitions);
        await postgres.KillAsync();

        owner.Process.Terminate();

        Assert.Equal(0, await owner.ExitAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Idle_book_makes_at_most_five_statements_a_second_for_each_replica()
    {
        await using var postgres = await StartCountingAsync();
        await using var owner = await StartAsync(postgres);
        await using var other = await StartAsync(postgres);
        await other.WorkAsync();
        await Wait.UntilAsync(other.IsConnectedAsync, "it is connected");
        await other.RestAsync();

        await AssertIdleAsync(postgres, mostPerSecond: 2 * 5);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Idle_replica_that_forwards_through_the_database_adds_at_most_15_statements_a_second()
    {
        using DeadEnd first = new(), second = new();
        await using var postgres = await StartCountingAsync();
        await using var owner = await ReplicaProcess.StartAsync(postgres.ConnectionString, $"at:{first.Port}");
        await using var other = await ReplicaProcess.StartAsync(postgres.ConnectionString, $"at:{second.Port}");
        await other.WorkAsync();
        await other.RestAsync();

        Assert.False(await other.IsConnectedAsync());
        await AssertIdleAsync(postgres, mostPerSecond: (2 * 5) + 15);
    }

    private static Task<PostgresServer> StartCountingAsync() => PostgresServer.StartAsync(
        new() { Settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements" } });

    private async Task AssertIdleAsync(PostgresServer postgres, int mostPerSecond)
    {
        await using var connection = new NpgsqlConnection(postgres.ConnectionString);
        await connection.OpenAsync();
        await ScalarAsync(connection, "create extension pg_stat_statements");
        await RenewalsAsync(connection, 20); // the projections catch up meanwhile

        const string Calls = "select string_agg(calls || ' x ' || left(query, 100), chr(10) order by calls desc) from pg_stat_statements";
        var start = Stopwatch.GetTimestamp();
        await ScalarAsync(connection, "select pg_stat_statements_reset()::text");
        await RenewalsAsync(connection, 40);
        var (statements, seconds) = (await CallsAsync(connection, "%"), Stopwatch.GetElapsedTime(start).TotalSeconds);
        output.WriteLine($"Two replicas made {statements} statements in {seconds:F1} s:\n{await ScalarAsync(connection, Calls)}");
        Assert.True(statements <= mostPerSecond * seconds, $"{statements} statements in {seconds:F1} s");
    }

    private static Task<ReplicaProcess> StartAsync(PostgresServer postgres, bool spreads = false) =>
        ReplicaProcess.StartAsync(postgres.ConnectionString, spreads);

    /// <summary>Stops a replica as an orchestrator does: first its traffic, then SIGTERM.</summary>
    private static async Task<int> StopAsync(ReplicaProcess replica)
    {
        var coins = await replica.RestAsync();
        replica.Process.Terminate();
        Assert.Equal(0, await replica.ExitAsync());
        return coins;
    }

    private static async Task RenewalsAsync(NpgsqlConnection connection, int count)
    {
        var before = await CallsAsync(connection, "%.renew(%");
        await Wait.UntilAsync(async () => await CallsAsync(connection, "%.renew(%") >= before + count, "the leases were renewed");
    }

    private static async Task<object?> ScalarAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    private static async Task<long> CallsAsync(NpgsqlConnection connection, string pattern)
    {
        await using var command = new NpgsqlCommand(
            "select coalesce(sum(calls), 0)::bigint from pg_stat_statements where query like $1 and query not like '%pg_stat_statements%'",
            connection);
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = pattern });
        return (long)(await command.ExecuteScalarAsync())!;
    }
}
