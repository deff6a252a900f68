using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Orleans.Configuration;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;
using static Daybook.Orleans.Tests.Replicas.MemoryReplicas;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Replicas that share a book, but have no connection to each other.</summary>
public sealed class UnreachableTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Deploy_that_starts_the_new_replica_first_finishes_and_fails_no_command()
    {
        using DeadEnd first = new(), second = new();
        await using var replicas = new MemoryReplicas();
        var old = await replicas.AddOwnerAsync(first.Advertise);

        var next = await replicas.AddReadyAsync(second.Advertise);
        using var clients = new Fillers(BookOf(next), "p");
        await clients.ProgressAsync();

        var health = await ReplicasHealthAsync(next);
        Assert.Equal((HealthStatus.Degraded, Map.Count), (health.Status, OwnedBy(old)));
        Assert.Matches($"at 127.0.0.1:{first.Port} fails .*Daybook:Replicas:Address", health.Description);
        await replicas.RemoveAsync(old);
        await OwnsAllAsync(next);
        await clients.ProgressAsync();
        await clients.VerifyAsync(BookOf(next));
        await ReportsAsync(HealthStatus.Healthy, next);
        Assert.Contains(health.Description!, Assert.Single(replicas.Log.Problems("Daybook")), StringComparison.Ordinal);
    }

    [Fact, Soak]
    public async Task Replicas_with_one_address_that_start_together_all_serve_and_keep_their_owner()
    {
        using var address = new DeadEnd();
        await using var replicas = new MemoryReplicas();

        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => replicas.AddReadyAsync(address.Advertise)));

        var owner = Assert.Single(hosts, host => OwnedBy(host) > 0);
        var epoch = StatusOf(owner)[0].Epoch;
        foreach (var (index, host) in hosts.Index())
        {
            using var clients = new Fillers(BookOf(host), $"p{index}-");
            await clients.ProgressAsync();
            await clients.VerifyAsync(BookOf(host));
        }
        Assert.Equal(epoch, StatusOf(owner)[0].Epoch);
        Assert.Equal(SiloStatus.Active, Assert.Single((await replicas.MembersAsync()).Members).Status);
        Assert.Equal(2, replicas.Log.Problems().Count(line => line.Contains("both advertise", StringComparison.Ordinal)));
    }

    [Fact, Soak]
    public async Task Second_deploy_finishes_too_when_connections_get_no_response()
    {
        using DeadEnd first = new(isSilent: true), second = new(isSilent: true), third = new(isSilent: true);
        await using var replicas = new MemoryReplicas();
        var old = await replicas.AddOwnerAsync(first.Advertise);
        foreach (var address in new[] { second, third })
        {
            var next = await replicas.AddReadyAsync(address.Advertise);
            using var clients = new Fillers(BookOf(next), $"p{address.Port}-");
            await ReportsAsync(HealthStatus.Degraded, next);
            await replicas.RemoveAsync(old);
            await OwnsAllAsync(old = next);
            await clients.VerifyAsync(BookOf(next));
        }

        Assert.Equal(2, replicas.Log.Problems("Daybook").Count());
    }

    [Fact, Soak]
    public async Task Spread_replica_says_why_it_cannot_start_and_leaves_the_running_one_alone()
    {
        using var address = new DeadEnd();
        await using var replicas = new MemoryReplicas();
        await OwnsAllAsync(await replicas.AddAsync(spreads: true, address.Advertise));

        var error = await Assert.ThrowsAsync<DaybookException>(() => replicas.AddAsync(spreads: true, services =>
        {
            address.Advertise(services);
            services.Configure<ClusterMembershipOptions>(options => options.MaxJoinAttemptTime = TimeSpan.FromSeconds(1));
        }));

        Assert.Matches("both advertise .* With SpreadPartitions", error.Message);
        Assert.Equal(SiloStatus.Active, Assert.Single((await replicas.MembersAsync()).Members).Status);
    }
}
