using Daybook.Orleans.Partitions;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Silos;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Silos that believe in a lease that another process has.</summary>
public sealed class LeasesOnSilosTests(ITestOutputHelper output) : TwoSilos(output)
{
    [Fact]
    public async Task F1_J3_J5_J9_silo_that_has_not_noticed_the_loss_of_its_leases_acknowledges_nothing()
    {
        var (fill, id) = (new Fill(First[0], 1), CommandId.From("fill", "again"));
        var opening = Cluster.OpenOutsideAsync().AsTask();
        for (var partition = 0; partition < 8; partition++)
            Cluster.Coordinator.Expire($"partitions/{partition}", tellHolder: false);
        await using (var other = await opening)
        {
            Assert.False(await TryAsync(() => Book.SendAsync(fill, id)) is Outcome.Accepted);
            await Wait.UntilAsync(
                () => StatusOf(First[0], silo: 0) is { IsOwned: false, Error: not null }, "the silo shows that it has no owner");
            Assert.Equal(Coins, (await other.ReadAsync<Purse>(First[0])).State!.Coins);
        }
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(fill, id));
        Assert.Equal(Coins + 1, await Patience.TryAsync(() => new ValueTask<int>(CoinsInAsync(First[0]))));
    }

    [Fact]
    public async Task O1_of_two_silos_that_have_a_partition_one_writes_and_no_command_is_lost_or_doubled()
    {
        var (partition, before) = (MemoryCluster.PartitionOf(First[0]), StatusOf(First[0], silo: 0).Epoch);
        var filled = new int[2];
        using var over = new CancellationTokenSource();
        var filling = Task.WhenAll(FillAsync(0, over.Token), FillAsync(1, over.Token));
        await Wait.UntilAsync(() =>
        {
            Cluster.Silos[1].Services.GetRequiredService<SiloPartitions>().Node.Start(partition); // as a second activation does
            Cluster.Coordinator.Expire($"partitions/{partition}", tellHolder: false);
            return StatusOf(First[0], silo: 1).Epoch > before;
        }, "the second silo has the partition, too");
        var made = filled.ToArray();
        await Wait.UntilAsync(
            () => filling.IsCompleted || (filled[0] > made[0] + 20 && filled[1] > made[1] + 20), "commands go on through both silos");
        await over.CancelAsync();
        await filling;
        Assert.Equal(Coins + filled.Sum(), await Patience.TryAsync(() => new ValueTask<int>(CoinsInAsync(First[0]))));

        async Task FillAsync(int silo, CancellationToken over)
        {
            for (; !over.IsCancellationRequested; filled[silo]++)
            {
                var id = CommandId.From($"fill {silo}", $"{filled[silo]}");
                Assert.IsType<Outcome.Accepted>(await MemoryCluster.BookOf(Cluster.Silos[silo]).SettleAsync(new Fill(First[0], 1), id));
            }
        }
    }

    /// <summary>A test waits for a request to time out. So any other request may time out too, on a busy machine.</summary>
    protected override void Configure(DaybookBuilder book) => book.Configure(options =>
    {
        options.RequestTimeout = TimeSpan.FromSeconds(3);
        options.CommandIdScope = CommandIdScope.Automatic; // a claim would fail before the command reaches its own partition
    });

    private static async Task<Outcome?> TryAsync(Func<ValueTask<Outcome>> send)
    {
        try
        {
            return await send();
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }
}
