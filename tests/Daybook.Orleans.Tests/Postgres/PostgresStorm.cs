using Daybook.Orleans.Tests.Silos;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>Breaks the replicas in turn, beginning with the first. At the same time it breaks their one PostgreSQL, and drops the packets
/// between them.</summary>
internal sealed class PostgresStorm(PostgresServer postgres, SupervisedReplica[] replicas)
{
    private static readonly TimeSpan s_longestWaitForStatement = TimeSpan.FromSeconds(20);
    private static readonly (ProxyDirection[] Directions, bool IsWithinStatement)[] s_losses =
    [
        ([ProxyDirection.ToServer, ProxyDirection.ToClient], true), ([ProxyDirection.ToServer], true), ([ProxyDirection.ToClient], false),
        ([ProxyDirection.ToServer, ProxyDirection.ToClient], false), ([ProxyDirection.ToServer], false),
    ];

    private int _broken;
    private int _dropped;
    private int _links;

    public Func<Random, Task<string>>[] Kinds => [BreakReplicaAsync, BreakPostgresAsync, DropPacketsAsync, BreakLinkAsync];

    /// <summary>The connections that are hit stay open on the server, with their transactions, unless a later fault cuts them.</summary>
    private async Task<string> DropPacketsAsync(Random random)
    {
        var (index, (directions, isWithin)) = (await BusiestAsync(random), s_losses[_dropped++ % s_losses.Length]);
        var (process, database) = (replicas[index].Process, replicas[index].Database);
        if (isWithin)
        {
            // Either the end of a batch is lost, or all from any byte on.
            var (runs, share) = (random.Next(1, 50), random.Next(2) == 0 ? 1 : random.NextDouble());
            var silenced = database.SilenceWithinAsync(
                sent => Interlocked.Decrement(ref runs) > 0 ? sent.Length : (int)((sent.Length - 1) * share), directions);
            isWithin = await Task.WhenAny(silenced, Task.Delay(s_longestWaitForStatement)) == silenced;
        }
        database.Silence(directions);
        var vanishes = directions.Length == 2 && random.Next(2) == 0;
        if (vanishes)
            await process.KillAsync();
        await Storm.LastAsync(random);
        database.EndSilence();
        return $"replica {index}: packets {string.Join(" and ", directions)} dropped{(isWithin ? " within a statement" : "")}" +
            (vanishes ? ", and killed" : "");
    }

    /// <summary>The replica with the most traffic, which owns partitions, after a random pause.</summary>
    private async Task<int> BusiestAsync(Random random)
    {
        var before = Array.ConvertAll(replicas, replica => replica.Database.BytesPassed(ProxyDirection.ToServer));
        await Task.Delay(random.Next(200, 2_000));
        return replicas.Index().MaxBy(one => one.Item.Database.BytesPassed(ProxyDirection.ToServer) - before[one.Index]).Index;
    }

    private async Task<string> BreakReplicaAsync(Random random)
    {
        var index = _broken++ % replicas.Length;
        var (process, database) = (replicas[index].Process, replicas[index].Database);
        switch (random.Next(5))
        {
            case 0:
                await process.KillAsync();
                return $"replica {index}: killed";
            case 1:
                process.Terminate();
                await Wait.UntilAsync(() => process.HasExited, $"replica {index} had stopped after SIGTERM");
                return $"replica {index}: stopped";
            case 2:
                await process.PauseAsync();
                await Storm.LastAsync(random);
                process.Resume();
                return $"replica {index}: frozen";
            case 3:
                database.CutAll();
                return $"replica {index}: connections to PostgreSQL cut";
            default:
                database.HoldAll();
                await Storm.LastAsync(random);
                database.ReleaseAll();
                return $"replica {index}: away from PostgreSQL";
        }
    }

    private async Task<string> BreakLinkAsync(Random random)
    {
        var index = await BusiestAsync(random);
        var (name, link) = _links++ % 2 == 0 ? ("its peers", replicas[index].Peers) : ("PostgreSQL", replicas[index].Database);
        return $"replica {index}: link to {name} {await Storm.HoldLongAsync([link], random)}";
    }

    private async Task<string> BreakPostgresAsync(Random random)
    {
        if (random.Next(2) == 0)
        {
            await postgres.KillAsync();
            await Storm.LastAsync(random);
            await postgres.RestartAsync();
            return "PostgreSQL: killed";
        }
        using var frozen = await FrozenServer.FreezeAsync(postgres);
        await Storm.LastAsync(random);
        return "PostgreSQL: frozen";
    }
}
