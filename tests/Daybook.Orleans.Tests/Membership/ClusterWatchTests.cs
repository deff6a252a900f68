using Daybook.Orleans.Membership;
using Daybook.Orleans.Supervision;
using Daybook.Servers.Debian;
using Daybook.Testing.Time;
using Daybook.ZooKeeper.Recipes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>What a silo makes of the sessions of the others.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class ClusterWatchTests(MembershipServer server)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Silo_is_declared_dead_if_it_stays_without_a_session_and_not_if_it_comes_back_soon()
    {
        await using var table = await TableClient.OpenAsync((await server.StartedAsync()).ConnectString, MembershipServer.NewCluster());
        var (self, back, gone) = (TableClient.Entry(SiloStatus.Active), TableClient.Entry(SiloStatus.Active),
            TableClient.Entry(SiloStatus.Active));
        foreach (var entry in new[] { self, back, gone, TableClient.Entry(SiloStatus.Dead) })
            await table.InsertAsync(entry);
        var (members, time) = (new RecordedMembers(), new ManualTime());
        using var jobs = new SiloJobs(NullLoggerFactory.Instance);
        var watch = new ClusterWatch(table.Nodes, members, new LocalSilo(self.SiloAddress), time, jobs, NullLogger<ClusterWatch>.Instance);
        await watch.StartAsync(default);
        var grace = TimeSpan.FromSeconds(1); // the supervisor's watchdog has a later timer on this clock
        await Wait.UntilAsync(async () => await time.NextTimerAsync() == grace, "the grace period had begun");

        await using var presence = await PersistentNode.StartAsync(table.Nodes.Sessions, table.Nodes.Presence(back.SiloAddress));
        await table.InsertAsync(TableClient.Entry(SiloStatus.Dead));
        await Wait.UntilAsync(() => members.Seen == 5, "the watch had seen the last change");
        Assert.Empty(members.Killed);
        time.Advance(grace);
        await Wait.UntilAsync(() => members.Killed.Count > 0, "a silo was declared dead");

        await watch.StopAsync(default);
        Assert.Equal([gone.SiloAddress], members.Killed);
    }
}
