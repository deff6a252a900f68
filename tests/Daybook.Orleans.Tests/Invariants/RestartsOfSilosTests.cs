using Daybook.Memory;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Clusters that begin with what an earlier one has left.</summary>
public sealed class RestartsOfSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task F3_epochs_grow_over_restarts_and_a_silo_on_records_of_a_backup_does_not_start()
    {
        var cluster = new MemoryCluster();
        var first = await RunAsync(cluster);
        var (backup, copy) = (await CopyAsync(cluster.Coordinator), await CopyAsync(cluster.Coordinator));
        var second = await RunAsync(new MemoryCluster { Ledgers = cluster.Ledgers, Coordinator = copy }); // whose leases count from 1 again
        Assert.All(first.Zip(second), epochs => Assert.True(epochs.Second > epochs.First));

        await using var restored = new MemoryCluster { Ledgers = cluster.Ledgers, Coordinator = backup };
        var refused = await Assert.ThrowsAsync<DaybookException>(() => restored.AddAsync());
        Assert.Equal(ErrorCode.Corrupted, refused.Code);
        Assert.Contains("is of a later epoch than the manifest", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>Starts a silo, uses it and stops it.</summary>
    /// <returns>The epoch of each partition.</returns>
    private static async Task<Epoch[]> RunAsync(MemoryCluster cluster)
    {
        await using (cluster)
        {
            var silo = await cluster.AddAsync();
            await Wait.UntilAsync(() => MemoryCluster.OwnedBy(silo) == 8, "the silo owns all partitions");
            for (var i = 0; i < 20; i++)
                await MemoryCluster.BookOf(silo).SendAsync(new Fill($"p{i}", 1), new CommandId(Guid.NewGuid()));
            return [.. MemoryCluster.StatusOf(silo).Select(partition => partition.Epoch!.Value)];
        }
    }

    private static async Task<MemoryCoordinator> CopyAsync(MemoryCoordinator records)
    {
        var copy = new MemoryCoordinator();
        foreach (var key in (await records.ListAsync("journals")).Concat(await records.ListAsync("book")))
            await copy.CreateAsync(key, (await records.ReadAsync(key))!.Value);
        return copy;
    }
}
