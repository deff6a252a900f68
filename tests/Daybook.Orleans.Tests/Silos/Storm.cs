using Daybook.Servers.Network;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Breaks silos, bookies, ZooKeeper servers and PostgreSQL at the same time,
/// but never a majority of the bookies or of the servers.</summary>
internal sealed class Storm(SiloCluster cluster, int seed, ITestOutputHelper output)
{
    private static readonly string[] s_siloFaults = ["killed", "stopped", "frozen", "connections cut", "away from ZooKeeper",
        "away from silos and clients"];

    /// <summary>Breaks one thing of each kind at a time, and the next one when clients have gone on.</summary>
    /// <param name="ofEachKind">How many faults.</param>
    /// <param name="hasDoneAsync">Waits until clients have done a part of their work, from 0 to 1.</param>
    /// <returns>When everything runs again and the work is done.</returns>
    public Task RageAsync(int ofEachKind, Func<double, Task> hasDoneAsync) =>
        RageAsync([BreakSiloAsync, BreakBookieAsync, BreakZooKeeperAsync, BreakPostgresAsync], seed, ofEachKind, output, hasDoneAsync);

    /// <summary>The same for any kinds of faults. Each returns what it has broken, once that is over.</summary>
    public static Task RageAsync(
        Func<Random, Task<string>>[] kinds, int seed, int ofEachKind, ITestOutputHelper output, Func<double, Task> hasDoneAsync) =>
        Task.WhenAll(kinds.Select(async (breakAsync, kind) =>
        {
            var random = new Random(seed + kind);
            for (var fault = 1; fault <= ofEachKind; fault++)
            {
                output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {await breakAsync(random)}");
                await hasDoneAsync((double)fault / ofEachKind);
            }
        }));

    /// <summary>Longer or shorter than the session of a silo. Nothing is waited for, and no check rests on how long it is.</summary>
    public static Task LastAsync(Random random) => Task.Delay(random.Next(50, 6_000));

    /// <summary>Blocks a link in one direction or both, usually for long enough that its node gives its partitions up.</summary>
    public static async Task<string> HoldLongAsync(FaultProxy[] link, Random random)
    {
        var directions = Enum.GetValues<ProxyDirection>().Where(_ => random.Next(3) > 0).DefaultIfEmpty().ToArray();
        Array.ForEach(link, proxy => Array.ForEach(directions, proxy.Hold));
        for (var i = 0; i < 7; i++)
            await LastAsync(random);
        Array.ForEach(link, proxy => proxy.ReleaseAll());
        return $"held {string.Join(" and ", directions)}";
    }

    /// <summary>Takes the links in turn, so that a short storm meets all of them.</summary>
    private async Task BreakLinkAsync(Random random)
    {
        var index = random.Next(cluster.Silos.Length);
        var (name, link) = cluster.NextLinkOf(index);
        output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} silo {index}: link to {name} {await HoldLongAsync(link, random)}");
        await cluster.ReplaceEndedAsync();
    }

    private async Task<string> BreakSiloAsync(Random random)
    {
        var index = random.Next(cluster.Silos.Length);
        var silo = cluster.Silos[index];
        var fault = random.Next(s_siloFaults.Length);
        switch (fault)
        {
            case 0:
                await silo.Process.KillAsync();
                break;
            case 1:
                silo.Process.Terminate();
                await silo.Process.WaitForExitAsync();
                break;
            case 2:
                await silo.Process.PauseAsync();
                await LastAsync(random);
                silo.Process.Resume();
                break;
            case 3:
                silo.Network.Cut();
                break;
            default:
                var release = silo.Network.Hold(zooKeeper: fault == 4);
                await LastAsync(random);
                release();
                break;
        }
        await cluster.ReplaceEndedAsync();
        for (var i = 0; i < Tier.Size(0, soak: 1); i++)
            await BreakLinkAsync(random);
        return $"silo {index}: {s_siloFaults[fault]}";
    }

    private async Task<string> BreakBookieAsync(Random random)
    {
        var bookie = cluster.Bookies[random.Next(cluster.Bookies.Length)];
        if (random.Next(2) == 0)
        {
            await bookie.RestartAsync();
            return $"bookie {bookie.Id}: killed";
        }
        await bookie.PauseAsync();
        await LastAsync(random);
        bookie.Resume();
        return $"bookie {bookie.Id}: frozen";
    }

    private async Task<string> BreakZooKeeperAsync(Random random)
    {
        var index = random.Next(cluster.ZooKeeper.Servers.Count);
        var server = cluster.ZooKeeper.Servers[index];
        if (random.Next(2) == 0)
        {
            await server.RestartAsync();
            return $"ZooKeeper {index}: killed";
        }
        await server.PauseAsync();
        await LastAsync(random);
        server.Resume();
        return $"ZooKeeper {index}: frozen";
    }

    private async Task<string> BreakPostgresAsync(Random random)
    {
        await cluster.Postgres.KillAsync();
        await LastAsync(random);
        await cluster.Postgres.RestartAsync();
        return "PostgreSQL: killed";
    }
}
