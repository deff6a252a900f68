using Daybook.Orleans.Tests.Silos;
using Daybook.Servers.Postgres;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>Breaks the replicas in turn, beginning with the first, and their one PostgreSQL at the same time.</summary>
internal sealed class PostgresStorm(PostgresServer postgres, SupervisedReplica[] replicas)
{
    private int _broken;

    public Func<Random, Task<string>>[] Kinds => [BreakReplicaAsync, BreakPostgresAsync];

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
