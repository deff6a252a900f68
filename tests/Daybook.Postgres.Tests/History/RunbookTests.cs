using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Postgres.Tests.History;

/// <summary>The procedures of docs/deploy/postgres.md, on real servers.</summary>
[Integration, Soak]
public sealed class RunbookTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Failover_that_the_owner_did_not_survive()
    {
        await using var scene = await Scene.StartAsync();
        var (owner, follower) = await scene.StartPairAsync();
        var standby = await scene.StandbyAsync();
        await scene.Primary.StopAsync();
        await owner.CrashAsync();
        await scene.FailOverAsync(standby, follower);
        await follower.StopsAsync("may have lost", "no-loss");

        await Runbook.RunAsync(Runbook.StepsOf("Failover")[0], Address("BOOK", standby));

        await follower.ServesAsync("second", 2);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Failover_that_lost_a_command()
    {
        await using var scene = await Scene.StartAsync();
        var owner = await scene.StartAsync(scene.Primary);
        await owner.ServesAsync("first", 1);
        var standby = await scene.LaggingStandbyAsync();
        await owner.ServesAsync("lost", 2);
        await scene.FailOverAsync(standby, owner);
        await owner.StopsAsync("has lost", "accept-loss");

        await Runbook.RunAsync(Runbook.StepsOf("Failover")[1], Address("BOOK", standby));

        await owner.DisposeAsync();
        await (await scene.StartAsync(standby)).ServesAsync("again", 2);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Point_in_time_restore()
    {
        await using var scene = await Scene.StartAsync();
        var restored = await scene.StandbyAsync();
        await restored.QueryAsync("alter system set recovery_target_name = 'before'");
        await restored.QueryAsync("alter system set recovery_target_action = 'promote'");
        await restored.KillAsync();
        await using (var owner = await scene.StartAsync(scene.Primary))
        {
            await owner.ServesAsync("first", 1);
            await scene.Primary.QueryAsync("select pg_create_restore_point('before')");
            await owner.ServesAsync("undone", 2);
        }
        await restored.RestartAsync();
        await Wait.UntilAsync(async () => await restored.QueryAsync("select pg_is_in_recovery()") == "f", "the restore had ended");

        await Runbook.RunAsync(Assert.Single(Runbook.StepsOf("Point-in-time restore")), Address("BOOK", restored));

        await (await scene.StartAsync(restored)).ServesAsync("again", 2);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Major_upgrade()
    {
        await using var scene = await Scene.StartAsync();
        BookPosition head;
        await using (var owner = await scene.StartAsync(scene.Primary))
        {
            await owner.ServesAsync("first", 1);
            head = await owner.Service<IEventStore>().HeadAsync();
        }
        var newer = scene.Parts.Own(await PostgresServer.StartAsync(new() { Version = 18 }));
        await newer.QueryAsync("create role shop login");
        await newer.QueryAsync("create database shop owner shop");
        var steps = Runbook.StepsOf("Major upgrade");

        await Runbook.RunAsync(steps[0], Address("OLD", scene.Primary, ""), Address("BOOK", newer, ""));
        await Runbook.RunAsync(steps[1], Address("BOOK", newer));

        var upgraded = await scene.StartAsync(newer);
        await upgraded.ServesAsync("second", 2);
        Assert.Equal(2, (await upgraded.Service<IEventStore>().SubscribeAsync(head).FirstAsync()).Recorded.Version.Value);
        Assert.Equal(["second"], upgraded.Echoed);
    }

    private static string Address(string variable, PostgresServer server, string options = "?requires_fsync=false") =>
        $"{variable}=postgres://shop@127.0.0.1:{server.Port}/shop{options}";
}
