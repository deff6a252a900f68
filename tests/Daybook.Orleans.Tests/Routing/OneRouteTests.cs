using System.Collections.Concurrent;
using Daybook.Orleans.Forwarding;
using Daybook.Orleans.Routing;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Routing;

public sealed class OneRouteTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Client_with_one_gateway_reaches_the_partitions_of_every_silo()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => OwnedBy(silo) == 4), "each silo has its share");
        var book = BookOf(await cluster.ConnectAsync(through: 1));

        foreach (var purse in cluster.Silos.Select(silo => PursesOf(silo).First()))
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill(purse, 1), CommandId.From("fill", purse)));
    }

    [Fact]
    public async Task Replicas_call_each_other_as_0_2_0_does_until_the_upgrade_is_finalized()
    {
        var calls = new Calls();
        await using var replicas = await MemoryReplicas.AtOldLevelAsync();
        var owner = await replicas.AddOwnerAsync(calls.AddTo);
        var other = await replicas.AddReadyAsync(calls.AddTo);
        using var clients = new Fillers(BookOf(other), "p");
        await clients.ProgressAsync();
        Assert.Equal((true, false), (calls.Reached<IOwnerService>(), calls.Reached<IRouteService>()));

        await BookOf(owner).Admin.FinalizeUpgradeAsync();

        await Wait.UntilAsync(
            async () =>
            {
                calls.Clear();
                await clients.ProgressAsync();
                return calls.Reached<IRouteService>() && !calls.Reached<IOwnerService>();
            },
            "they send only frames");
        await clients.VerifyAsync(BookOf(other));
    }

    private sealed class Calls : IIncomingGrainCallFilter
    {
        private readonly ConcurrentDictionary<Type, bool> _interfaces = new();

        public void AddTo(IServiceCollection services) => services.AddSingleton<IIncomingGrainCallFilter>(this);

        public bool Reached<TService>() => _interfaces.ContainsKey(typeof(TService));

        public void Clear() => _interfaces.Clear();

        public Task Invoke(IIncomingGrainCallContext context)
        {
            _interfaces[context.InterfaceMethod.DeclaringType!] = true;
            return context.Invoke();
        }
    }
}
