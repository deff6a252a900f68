using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Hosting;
using Daybook.Orleans.Silo;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Every replica accepts every command, whichever of them owns the book.</summary>
public sealed class ReplicaTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Replica_that_owns_nothing_is_ready_and_forwards_commands_and_reads()
    {
        await using var replicas = new MemoryReplicas();
        var owner = await replicas.AddOwnerAsync();
        var other = await replicas.AddAsync();
        await Wait.UntilAsync(() => MemoryReplicas.IsHealthyAsync(other), "the second replica is ready");

        var (book, fill) = (BookOf(other), CommandId.From("fill", "1"));
        var accepted = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a", 10), fill));
        Assert.Equal(accepted, await BookOf(owner).SendAsync(new Fill("a", 10), fill));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay("a", "b", 4), CommandId.From("pay", "1")));
        Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Pay("a", "b", 7), CommandId.From("pay", "2")));

        Assert.Equal(6, (await book.ReadAsync<Purse>("a")).State!.Coins);
        Assert.Equal([6, 4, null], (await book.ReadTogetherAsync<Purse>(["a", "b", "c"])).Select(purse => purse.State?.Coins));
        Assert.Equal((Map.Count, 0), (OwnedBy(owner), OwnedBy(other)));
        using var operations = new HostedOperations(other.Services, null, () => []);
        Assert.False(operations.CanMove);
    }

    [Fact]
    public async Task Forwarded_transaction_commits_without_waiting_for_its_prepare_to_be_durable()
    {
        await using var replicas = new MemoryReplicas();
        await replicas.AddOwnerAsync();
        var book = BookOf(await replicas.AddAsync());
        var payee = Enumerable.Range(0, 100).Select(number => $"p{number}").First(purse => PartitionOf(purse) != PartitionOf("a"));
        await book.SendAsync(new Fill("a", 10), CommandId.From("fill", "a"));
        await book.SendAsync(new Fill(payee, 1), CommandId.From("fill", payee));

        replicas.Ledgers.Hold();
        var paying = book.SendAsync(new Pay("a", payee, 4), CommandId.From("pay", "1")).AsTask();
        await replicas.Ledgers.WhenHeldAsync(2).WaitAsync(Wait.Limit);

        Assert.False(paying.IsCompleted);
        replicas.Ledgers.Release();
        Assert.IsType<Outcome.Accepted>(await paying);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replica_that_stops_hands_over_and_no_command_fails(bool spreads)
    {
        await using var replicas = new MemoryReplicas();
        var first = await replicas.AddAsync(spreads);
        await MemoryReplicas.OwnsAllAsync(first);
        var second = await replicas.AddAsync(spreads);
        await Wait.UntilAsync(() => OwnedBy(second) == (spreads ? Map.Count / 2 : 0), "the second replica has its share");
        using var over = new CancellationTokenSource();
        var filling = Task.WhenAll(Enumerable.Range(0, 8).Select(purse => FillAsync(BookOf(second), $"p{purse}", over.Token)));

        await replicas.RemoveAsync(first);
        await MemoryReplicas.OwnsAllAsync(second);
        await over.CancelAsync();

        foreach (var (purse, coins) in (await filling).Index())
            Assert.Equal(coins, (await BookOf(second).ReadAsync<Purse>($"p{purse}")).State!.Coins);
    }

    [Fact]
    public async Task Owner_that_loses_its_lease_forwards_to_the_next_one()
    {
        await using var replicas = new MemoryReplicas();
        var first = await replicas.AddOwnerAsync();
        var second = await replicas.AddAsync();
        await BookOf(second).SendAsync(new Fill("a", 1), CommandId.From("fill", "1"));

        while (!StatusOf(second)[0].IsOwned) // the first replica takes the lease back if the second is not waiting yet
        {
            var epoch = StatusOf(first)[0].Epoch;
            replicas.Coordinator.Expire(BookKeys.PartitionLease(default));
            await Wait.UntilAsync(
                () => StatusOf(second)[0].IsOwned || StatusOf(first)[0].Epoch > epoch, "the lease has another holder");
        }

        Assert.IsType<Outcome.Accepted>(await BookOf(first).SendAsync(new Fill("a", 1), CommandId.From("fill", "2")));
        await MemoryReplicas.OwnsAllAsync(second);
        await Wait.UntilAsync(() => MemoryReplicas.IsHealthyAsync(first), "the former owner is ready");
        Assert.Equal(2, (await BookOf(first).ReadAsync<Purse>("a")).State!.Coins);
    }

    [Fact]
    public void Keyed_book_and_a_second_call_are_rejected()
    {
        var keyed = Assert.Throws<DaybookException>(
            () => Host.CreateEmptyApplicationBuilder(null).AddDaybook("stock", book => book.UseMemory().OnReplicas()));
        var twice = Assert.Throws<DaybookException>(
            () => Host.CreateEmptyApplicationBuilder(null).AddDaybook(book => book.UseMemory().OnReplicas().OnReplicas()));

        Assert.All([keyed, twice], error => Assert.Contains("OnReplicas can be called only once", error.Message, StringComparison.Ordinal));
    }

    private static async Task<int> FillAsync(IDaybook book, string purse, CancellationToken over)
    {
        var filled = 0;
        do
        {
            await Task.Yield();
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(new Fill(purse, 1), CommandId.From(purse, $"{filled++}"), cancellationToken: CancellationToken.None));
        }
        while (!over.IsCancellationRequested);
        return filled;
    }
}
