namespace Daybook.Servers.Postgres;

/// <summary>Settings and streaming replication of a running server.</summary>
public static class PostgresReplication
{
    /// <summary>Changes a setting that needs no restart, and waits until new connections have it.</summary>
    public static async Task SetAsync(this PostgresServer server, string name, string value)
    {
        await server.QueryAsync($"alter system set {name} = '{value}'");
        await server.QueryAsync("select pg_reload_conf()");
        await Wait.UntilAsync(async () => await server.QueryAsync($"show {name}") == value, $"the setting {name} was '{value}'");
    }

    /// <summary>Starts a standby from a copy of the server, and waits until it streams.</summary>
    /// <param name="primary">The server.</param>
    /// <param name="synchronous">Whether the primary's commits wait for it from now on. The standby does not inherit that setting.</param>
    public static async Task<PostgresServer> StartStandbyAsync(this PostgresServer primary, bool synchronous)
    {
        var standby = await primary.StartCopyAsync();
        try
        {
            if (synchronous)
                await primary.SetAsync("synchronous_standby_names", $"standby{standby.Port}");
            var streaming = $"select sync_state from pg_stat_replication where application_name = 'standby{standby.Port}' " +
                "and state = 'streaming'";
            await Wait.UntilAsync(
                async () => await primary.QueryAsync(streaming) == (synchronous ? "sync" : "async"), "the standby streamed");
            return standby;
        }
        catch
        {
            await standby.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until a standby has replayed all that its primary has committed so far.</summary>
    public static async Task CatchUpAsync(this PostgresServer standby, PostgresServer primary)
    {
        var replayed = $"select pg_last_wal_replay_lsn() >= '{await primary.QueryAsync("select pg_current_wal_flush_lsn()")}'";
        await Wait.UntilAsync(async () => await standby.QueryAsync(replayed) == "t", "the standby caught up");
    }

    /// <summary>Makes a standby the primary, with the WAL that it has received. To make it lag, kill it before the last writes.</summary>
    public static async Task PromoteAsync(this PostgresServer standby)
    {
        if (!standby.IsRunning)
            await standby.RestartAsync();
        if (await standby.QueryAsync("select pg_promote()") != "t")
            throw new InvalidOperationException($"The standby was not promoted. Its log ends:\n{standby.Log}");
    }

    /// <summary>A connection string that finds whichever of two servers is the primary.</summary>
    public static string ConnectionStringWith(this PostgresServer primary, PostgresServer standby, string database = "postgres") =>
        $"Host=127.0.0.1:{primary.Port},127.0.0.1:{standby.Port};Database={database};Username=postgres";
}
