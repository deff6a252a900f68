using Daybook.Orleans.Silo;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>The application's hosted services use the book of a replica, even if they were registered before its silo.</summary>
public sealed class HostedServiceTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    public async Task First_service_sends_commands_while_it_starts_and_stops(bool spreads, bool isConcurrent)
    {
        await using var replicas = new MemoryReplicas();
        var first = await replicas.AddAsync(spreads, AddFiller);
        var second = await replicas.AddAsync(spreads, AddFiller);

        await replicas.RemoveAsync(second);

        Assert.Equal(3, (await BookOf(first).ReadAsync<Purse>("a")).State!.Coins);

        void AddFiller(IServiceCollection services) => services
            .Configure<HostOptions>(options => options.ServicesStartConcurrently = options.ServicesStopConcurrently = isConcurrent)
            .Insert(0, ServiceDescriptor.Singleton<IHostedService, Filler>());
    }

    private sealed class Filler(IDaybook book) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken) => Assert.IsType<Outcome.Accepted>(
            await book.SendAsync(new Fill("a", 1), new CommandId(Guid.NewGuid()), cancellationToken: cancellationToken));

        public Task StopAsync(CancellationToken cancellationToken) => StartAsync(cancellationToken);
    }
}
