using Daybook.Memory;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Silos;
using Daybook.Testing.Faults;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>A silo that is a member of a cluster on a trusted network, and cannot serve its book.</summary>
public sealed class BadSiloTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>On a busy machine the other silo may respond too late for the start to fail. The host is then stopped.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task O9_silo_of_another_book_is_refused_with_both_ids(bool opensLate)
    {
        await using var cluster = await StartAsync();
        var (ledgers, coordinator, epochs) = (new MemoryLedgerStore(), new MemoryCoordinator(), EpochsOf(cluster.Silos[0]));

        string refusal;
        try
        {
            var other = await cluster.AddAsync(book => book.UseCoordinator(_ => new(coordinator))
                .UseLedgers(_ => Volatile.Read(ref opensLate) ? throw Down() : new(ledgers)));
            Volatile.Write(ref opensLate, false);
            var stopping = other.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
            await Wait.UntilAsync(() => stopping.IsCancellationRequested, "the silo stops its host");
            refusal = await FailureAsync(other, "live");
            await Assert.ThrowsAsync<DaybookException>(() => MemoryCluster.BookOf(other).ReadAsync<Purse>("p0").AsTask());
        }
        catch (DaybookException e) when (e.Code == ErrorCode.OtherBook)
        {
            refusal = e.Message;
        }

        foreach (var records in new[] { coordinator, cluster.Coordinator })
            Assert.Contains($"{Guid.Parse((await records.ReadAsync("book/id"))!.Value.Span)}", refusal, StringComparison.Ordinal);
        Assert.Empty(await coordinator.ListAsync("journals"));
        Assert.Equal(epochs, EpochsOf(cluster.Silos[0]));
    }

    [Fact]
    public async Task O9_silo_gets_its_share_only_while_it_can_write()
    {
        await using var cluster = await StartAsync();
        var (first, store, isDown) = (cluster.Silos[0], new FaultyLedgerStore(cluster.Ledgers), true);
        var epochs = EpochsOf(first);

        var second = await cluster.AddAsync(book => book.UseLedgers(_ => Volatile.Read(ref isDown) ? throw Down() : new(store)));
        await FailsAsync(second, Down().Message);
        await FillAsync(first);
        Assert.Equal(epochs, EpochsOf(first));

        Volatile.Write(ref isDown, false);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(second) == 4, "the silo has its share");

        store.ThrowFromAppends = Down;
        await FillAsync(first);
        await FailsAsync(second, "cannot write to the ledger store");
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(first) == 8, "the first silo has all partitions");
        Assert.Equal("", await FailureAsync(second, "live"));

        store.ThrowFromAppends = null;
        await Wait.UntilAsync(
            async () => MemoryCluster.OwnedBy(second) == 4 && await FailureAsync(second, "ready") == "", "the silo has its share back");
    }

    [Fact, Soak]
    public async Task Silo_that_lacks_an_aggregate_of_the_book_gets_no_partition_while_another_has_it()
    {
        await using var cluster = await StartAsync();
        var complete = await cluster.AddAsync(book => book.AddHandlersFrom<Purse>());
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(complete) == 4, "a release with more aggregates gets its usual share");

        var lacking = await cluster.AddAsync();

        var placer = lacking.Services.GetRequiredService<SiloPartitions>().Placer;
        await Wait.UntilAsync(() => placer.Mismatch is not null && MemoryCluster.OwnedBy(lacking) == 0, "it knows what it lacks");
        await FillAsync(lacking);
        await cluster.RemoveAsync(complete);
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(lacking) == 4, "a rollback ends with equal shares");
    }

    private static DaybookException Down() => new(ErrorCode.Unavailable, "No bookie responds.");

    private static async Task<MemoryCluster> StartAsync()
    {
        var cluster = new MemoryCluster { Trusted = OrleansPorts.Silo };
        await cluster.AddAsync();
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(cluster.Silos[0]) == 8, "the first silo has all partitions");
        return cluster;
    }

    private static Epoch?[] EpochsOf(IHost silo) => [.. MemoryCluster.StatusOf(silo).Select(partition => partition.Epoch)];

    private static Task FillAsync(IHost silo) => Task.WhenAll(Enumerable.Range(0, 32).Select(async Task (purse) =>
        Assert.IsType<Outcome.Accepted>(await MemoryCluster.BookOf(silo).SettleAsync(new Fill($"p{purse}", 1), new(Guid.NewGuid())))));

    private static Task FailsAsync(IHost silo, string cause) => Wait.UntilAsync(
        async () => (await FailureAsync(silo, "ready")).Contains(cause, StringComparison.Ordinal), $"the ready check says '{cause}'");

    private static async Task<string> FailureAsync(IHost silo, string tag)
    {
        var report = await silo.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag));
        return string.Concat(report.Entries.Values.Where(entry => entry.Status != HealthStatus.Healthy).Select(entry => entry.Description));
    }
}
