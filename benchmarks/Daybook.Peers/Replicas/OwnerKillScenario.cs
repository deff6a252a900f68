using System.Diagnostics;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Postgres;
using Daybook.Servers;

namespace Daybook.Peers.Replicas;

/// <summary>The owner fails under load: the time until a command that is sent afterwards succeeds on the other replica.</summary>
/// <param name="freezes">Whether the owner is frozen instead of killed, so that its connections stay open.</param>
internal sealed class OwnerKillScenario(bool freezes) : IScenario
{
    private const int Rounds = 5;
    private static readonly TimeSpan s_lease = new PostgresOptions().LeaseTime;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var clients = arguments.InFlight ?? 100;
        var rounds = new List<(double Milliseconds, long Failed)>();
        // Each round kills at another moment between two renewals of the lease.
        for (var round = 0; round < Rounds; round++)
            rounds.Add(await MeasureAsync(arguments, clients, TimeSpan.FromSeconds(arguments.Seconds) + (s_lease * round / 14)));
        var times = rounds.Select(round => round.Milliseconds).Order().ToArray();
        new Report(arguments.Scenario, arguments.Json).Add("system", PostgresSystem.Name).Add("in_flight", clients)
            .Add("first_success_p50_ms", times[Rounds / 2]).Add("first_success_max_ms", times[^1])
            .Add("failed", rounds.Sum(round => round.Failed)).Print();
    }

    private async Task<(double Milliseconds, long Failed)> MeasureAsync(BenchmarkArguments arguments, int clients, TimeSpan before)
    {
        await using var pair = await ReplicaPair.StartAsync(arguments, forwards: true);
        var deposit = CommandScenario.Operation(pair.Book, arguments.Accounts);
        var load = ClosedLoop.MeasureAsync(clients, (before + s_lease).TotalSeconds, deposit, IsFailure);
        await Task.Delay(before);
        var killed = Stopwatch.GetTimestamp();
        await (freezes ? pair.Other.PauseAsync() : pair.Other.KillAsync());
        await Wait.UntilAsync(() => SucceedsAsync(deposit), "a command succeeded");
        var waited = Stopwatch.GetElapsedTime(killed);
        return (waited.TotalMilliseconds, (await load).Failed);
    }

    private static async Task<bool> SucceedsAsync(Func<int, ValueTask> operation)
    {
        try
        {
            await operation(0);
            return true;
        }
        catch (Exception e) when (IsFailure(e))
        {
            return false;
        }
    }

    /// <summary>An error of the book, or an outcome that is in doubt.</summary>
    private static bool IsFailure(Exception e) => e is DaybookException or InvalidOperationException;
}
