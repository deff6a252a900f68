using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Silos;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Statements of docs/internals/invariants.md on two silos, with two purses on each. The simulation and the storm put the same
/// under many faults.</summary>
public abstract class TwoSilos(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    protected const int Coins = 100;

    private protected MemoryCluster Cluster { get; private set; } = null!;

    /// <summary>The book as a client has it.</summary>
    protected IDaybook Book { get; private set; } = null!;

    /// <summary>Purses whose partitions the first silo owns.</summary>
    protected IReadOnlyList<string> First { get; private set; } = [];

    /// <summary>Purses whose partitions the second silo owns.</summary>
    protected IReadOnlyList<string> Second { get; private set; } = [];

    public async Task InitializeAsync()
    {
        Cluster = new MemoryCluster(Configure);
        await Cluster.AddAsync(Pipelined);
        await Cluster.AddAsync(Pipelined);
        await Wait.UntilAsync(() => Cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        Book = MemoryCluster.BookOf(await Cluster.ConnectAsync());
        (First, Second) = ([.. MemoryCluster.PursesOf(Cluster.Silos[0]).Take(2)], [.. MemoryCluster.PursesOf(Cluster.Silos[1]).Take(2)]);
        foreach (var purse in First.Concat(Second))
            await Book.SettleAsync(new Fill(purse, Coins), CommandId.From("fill", purse));
    }

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    /// <summary>Adds to the book of each silo and client.</summary>
    protected virtual void Configure(DaybookBuilder book) => book.Configure(options => options.RequestTimeout = TimeSpan.FromMinutes(1));

    protected ValueTask<Outcome> PayAsync(string from, string to, string number) =>
        Book.SendAsync(new Pay(from, to, 1), CommandId.From("pay", number));

    protected async Task<int> CoinsInAsync(string purse) => (await Book.ReadAsync<Purse>(purse)).State!.Coins;

    /// <summary>What a silo has to say of the partition of a purse.</summary>
    protected PartitionStatus StatusOf(string purse, int silo) =>
        MemoryCluster.StatusOf(Cluster.Silos[silo])[MemoryCluster.PartitionOf(purse).Value];

    /// <summary>Ends the lease of a purse's partition, and waits until a silo has the next one.</summary>
    protected async Task RenewLeaseAsync(string purse, int silo)
    {
        var before = StatusOf(purse, silo).Epoch;
        Cluster.Coordinator.Expire($"partitions/{MemoryCluster.PartitionOf(purse)}");
        await Wait.UntilAsync(() => StatusOf(purse, silo).Epoch > before, "the partition has its next owner");
    }

    /// <summary>Has even an entry of one record leave while another is in flight. A test then sees it among the held appends.</summary>
    private static void Pipelined(DaybookBuilder book)
    {
        book.Setup.Adjust(seams => seams with { Limits = static limits => limits with { LeastPipelinedRecords = 1 } });
    }
}
