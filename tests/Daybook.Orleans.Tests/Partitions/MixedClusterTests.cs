using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Grains;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A book is added to some silos of an existing cluster.</summary>
public sealed class MixedClusterTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Silo_without_the_book_gets_no_partition_and_passes_on_the_requests_of_clients()
    {
        await using var cluster = new MemoryCluster(book => book.Configure(options => options.RequestTimeout = Wait.Limit))
        {
            Trusted = OrleansPorts.Silo,
        };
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

    [Fact]
    public async Task Silo_with_the_book_is_marked_where_0_6_0_looks_and_on_the_lane()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);

        var grains = cluster.Silos[0].Services.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest.Grains;

        var marked = grains.Where(grain => grain.Value.Properties.ContainsKey("daybook.owns-partitions"));
        Assert.Equal(["lane", "partition"], marked.Select(grain => grain.Key.ToString()).Order(StringComparer.Ordinal));
    }
}
