using System.Diagnostics;
using Daybook.Orleans.Relay;
using Daybook.Orleans.Replicas;
using Daybook.Servers.Network;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;
using static Daybook.Orleans.Tests.Replicas.MemoryReplicas;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas return to direct connections without a restart.</summary>
[Soak]
public sealed class ReconnectTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Two_isolated_replicas_join_when_the_network_opens_and_keep_one_activation_of_each_grain()
    {
        await using var address = new ProxiedAddress();
        await using var replicas = new MemoryReplicas();
        var owner = await replicas.AddOwnerAsync(address.Advertise);
        await address.Proxy.RefuseConnectionsAsync();
        IHost[] all = [owner, .. await Task.WhenAll(replicas.AddAsync(), replicas.AddAsync())];
        using var clients = new Fillers(BookOf(all[1]), "p");
        await ReportsAsync(HealthStatus.Degraded, all);
        Assert.Equal(3 * 20, await ActivationsAsync(all));

        address.Proxy.AcceptConnections();

        await ConnectedAsync(all);
        await clients.VerifyAsync(BookOf(all[2]));
        await Wait.UntilAsync(async () => await ActivationsAsync(all) == 20, "the duplicates are gone");
    }

    [Fact]
    public async Task Isolated_owner_is_degraded_and_joins_once_the_unreachable_member_has_crashed()
    {
        using var address = new DeadEnd();
        await using var replicas = new MemoryReplicas();
        var member = new Member($"127.0.0.1:{address.Port}@1", 0, SiloStatus.Active, false, "a", "a", 0, default, default, []);
        await replicas.Coordinator.CreateAsync(MemberList.Key, MemberList.Empty.With(member).ToBytes());
        var lease = await replicas.Coordinator.AcquireAsync(MemberStore.LeaseOf(member.Address));
        var all = await Task.WhenAll(replicas.AddReadyAsync(_ => { }), replicas.AddReadyAsync(_ => { }));
        using var clients = new Fillers(BookOf(all.Single(host => OwnedBy(host) == 0)), "p");
        await clients.ProgressAsync();
        await ReportsAsync(HealthStatus.Degraded, all);

        await lease.DisposeAsync();

        await ConnectedAsync(all);
        await ConnectedAsync([.. all, await replicas.AddAsync()]);
        await clients.VerifyAsync(BookOf(all[0]));
    }

    [Theory]
    [InlineData(ProxyDirection.ToServer)]
    [InlineData(ProxyDirection.ToClient)]
    [InlineData(ProxyDirection.ToServer, ProxyDirection.ToClient)]
    public async Task Running_replicas_outlast_lost_packets_and_replace_their_dead_connections(params ProxyDirection[] lost)
    {
        await using var first = new ProxiedAddress();
        using var second = new DeadEnd();
        await using var replicas = new MemoryReplicas();
        IHost[] all = [await replicas.AddOwnerAsync(first.Advertise), await replicas.AddReadyAsync(second.Advertise)];
        using var clients = new Fillers(BookOf(all[1]), "p");
        await ConnectedAsync(all);

        first.Proxy.Silence(lost);
        await ReportsAsync(HealthStatus.Degraded, all);
        await clients.ProgressAsync();
        Assert.False(await EvictsAsync(all[0], all[1]) || await EvictsAsync(all[1], all[0]));
        first.Proxy.EndSilence();

        await ConnectedAsync(all);
        await clients.VerifyAsync(BookOf(all[1]));
    }

    [Fact]
    public async Task Owner_that_is_connected_to_another_replica_stays_healthy()
    {
        await using var address = new ProxiedAddress();
        await using var replicas = new MemoryReplicas();
        IHost[] connected = [await replicas.AddOwnerAsync(address.Advertise), await replicas.AddAsync()];
        await ConnectedAsync(connected);
        await address.Proxy.RefuseConnectionsAsync();

        IHost[] isolated = [await replicas.AddAsync(), await replicas.AddAsync()]; // the second start outlasts the owner's patience

        await ReportsAsync(HealthStatus.Degraded, isolated);
        await ReportsAsync(HealthStatus.Healthy, connected);
    }

    private static async Task ConnectedAsync(IHost[] all)
    {
        var start = Stopwatch.GetTimestamp();
        await ReportsAsync(HealthStatus.Healthy, all);
        await Wait.UntilAsync(() => all.All(host => host.Services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot
            .Members.Values.Count(member => member.Status == SiloStatus.Active) == all.Length), "they are one cluster");
        Output?.WriteLine($"Connected after {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s");
        await Wait.UntilAsync(() => !all.Any(host => host.Services.GetRequiredService<DatabaseRelay>().IsSought), "the relay is unused");
    }

    /// <summary>Writes what Orleans writes after missed probes.</summary>
    private static async Task<bool> EvictsAsync(IHost host, IHost other)
    {
        var table = (CoordinatorMembershipTable)host.Services.GetRequiredService<IMembershipTable>();
        var read = await table.ReadRow(other.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        var (row, etag) = read.Members.Single();
        row.Status = SiloStatus.Dead;
        return await table.UpdateRow(row, etag, read.Version.Next());
    }

    private static async Task<int> ActivationsAsync(IHost[] all) => (await Task.WhenAll(
        from host in all
        from key in Enumerable.Range(0, 20)
        select host.Services.GetRequiredService<IGrainFactory>().GetGrain<IMarkerGrain>(key).MarkAsync())).Distinct().Count();
}

public interface IMarkerGrain : IGrainWithIntegerKey
{
    /// <summary>Identifies the activation.</summary>
    Task<Guid> MarkAsync();
}

public sealed class MarkerGrain : Grain, IMarkerGrain
{
    private readonly Guid _mark = Guid.NewGuid();

    public Task<Guid> MarkAsync() => Task.FromResult(_mark);
}
