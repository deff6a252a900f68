using System.Diagnostics;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Peers.Replicas;

/// <summary>The statements that an idle book sends, as the server counts them, with one to three replicas.</summary>
internal sealed class IdleScenario : IScenario
{
    private const string Count = "select coalesce(sum(calls), 0)::bigint from pg_stat_statements where query not like '%pg_stat_state%'";

    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(10);
    private static readonly PostgresServerOptions s_counting = new()
    {
        Fsync = true, Settings = new Dictionary<string, string> { ["shared_preload_libraries"] = "pg_stat_statements" },
    };

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await RunAsync(arguments, projects: false);
        await RunAsync(arguments, projects: true);
    }

    private static async Task RunAsync(BenchmarkArguments arguments, bool projects)
    {
        await using var server = await PostgresServer.StartAsync(s_counting);
        await using var counter = new NpgsqlConnection($"{server.ConnectionString};Pooling=false");
        await counter.OpenAsync();
        await ExecuteAsync(counter, "create extension pg_stat_statements");
        var settings = new ReplicaSettings(server.ConnectionString, arguments.Partitions, projects);

        await using var owner = await Replica.StartProcessAsync(settings, isFirst: true);
        await MeasureAsync(replicas: 1);
        await using var second = await Replica.StartProcessAsync(settings, isFirst: false);
        await MeasureAsync(replicas: 2);
        await using var third = await Replica.StartProcessAsync(settings, isFirst: false);
        await MeasureAsync(replicas: 3);

        async Task MeasureAsync(int replicas)
        {
            await Task.Delay(s_settling);
            var (before, start) = ((long)(await ExecuteAsync(counter, Count))!, Stopwatch.GetTimestamp());
            await Task.Delay(TimeSpan.FromSeconds(arguments.Seconds));
            var rate = ((long)(await ExecuteAsync(counter, Count))! - before) / Stopwatch.GetElapsedTime(start).TotalSeconds;
            new Report(arguments.Scenario, arguments.Json).Add("system", PostgresSystem.Name).Add("projections", projects ? 1 : 0)
                .Add("replicas", replicas).Add("statements_per_s", rate).Add("statements_per_s_per_replica", rate / replicas).Print();
        }
    }

    private static async Task<object?> ExecuteAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}
