using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Grains;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Metadata;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A book is added to some silos of an existing cluster.</summary>
public sealed class MixedClusterTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Silo_without_the_book_gets_no_partition_and_passes_on_the_requests_of_clients()
    {
        await using var cluster = new MemoryCluster(book => book.Configure(options => options.RequestTimeout = Wait.Limit));
        await cluster.AddPlainAsync();
        var silo = await cluster.AddAsync();
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(silo) == 8, "the silo with the book owns all partitions");
        var client = await cluster.ConnectAsync(through: 0);

        foreach (var purse in Enumerable.Range(0, 40).Select(number => $"p{number}"))
        {
            foreach (var sender in new[] { silo, client })
                Assert.IsType<Outcome.Accepted>(await MemoryCluster.BookOf(sender).SendAsync(new Fill(purse, 1), new(Guid.NewGuid())));
            Assert.Equal(3, await silo.Services.GetRequiredService<IGrainFactory>().GetGrain<IPurseGrain>(purse).ChangeAsync(1));
        }

        // The host's own limit would end a stop that waits for the other silo.
        silo.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout = Timeout.InfiniteTimeSpan;
        await cluster.RemoveAsync(silo).WaitAsync(Wait.Limit);
    }

    /// <summary>The coordinator lists no older process here, so the book opens and the silo joins.</summary>
    [Fact, Soak]
    public async Task Silo_that_finds_0_2_0_in_its_cluster_stops_and_leaves_the_older_silo_running()
    {
        await using var cluster = new MemoryCluster();
        var older = await cluster.AddPlainAsync(services => services.AddSingleton<IGrainPropertiesProvider, OlderMark>());

        var newer = await cluster.AddAsync();

        var stopping = newer.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await Wait.UntilAsync(() => stopping.IsCancellationRequested, "the newer silo stops its host");
        Assert.Equal(SiloStatus.Active, older.Services.GetRequiredService<ISiloStatusOracle>().CurrentStatus);
    }

    /// <summary>How 0.2.0 marks a silo that hosts the book.</summary>
    private sealed class OlderMark : IGrainPropertiesProvider
    {
        public void Populate(Type grainClass, GrainType grainType, Dictionary<string, string> properties)
        {
            if (grainClass.Name == "PartitionGrain")
                properties["daybook.owns-partitions"] = "true";
        }
    }
}
