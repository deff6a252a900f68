using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Orleans.Caching;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Testing.Faults;
using Daybook.Tiering;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Caching;

/// <summary>Silos whose ledgers moved to an under-store read each object of it once for all, and serve each other.</summary>
[Collection(nameof(WholeMachine))] // a silo that takes two seconds to answer is bypassed
public sealed class SharedCacheTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime, IDisposable
{
    private const int Events = 12_000;
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentBag<TieredLedgerStore> _tiers = [];
    private readonly ConcurrentDictionary<string, int> _reads = new();
    private readonly FaultyUnderStore _under = new(new MemoryUnderStore());
    private MemoryCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        _cluster = await MemoryCluster.StartAsync(silos: 3, AddTiers);
        var book = MemoryCluster.BookOf(_cluster.Silos[0]);
        var note = new[] { new EventData("note", new byte[1000]) };
        foreach (var some in Enumerable.Range(0, Events).Chunk(500))
            await Task.WhenAll(some.Select(
                i => book.Streams.AppendAsync(new StreamId($"notes/{i}"), ExpectedVersion.Any, note, CommandId.From("note", $"{i}"))
                    .AsTask()));
        await Wait.UntilAsync(AreMovedAsync, "most ledgers have left their store");
        foreach (var tiers in _tiers)
            await tiers.DisposeAsync(); // stops only the offloader, whose reads would count
        _under.Throw = Count;
    }

    [Fact]
    public async Task Objects_are_read_from_the_under_store_once_for_all_silos()
    {
        await Task.WhenAll(_cluster.Silos.Select(ExpectAllAsync));
        Assert.NotEmpty(_reads);
        Assert.All(_reads, read => Assert.Equal(1, read.Value));
    }

    [Fact]
    public async Task Silo_that_leaves_takes_only_its_share_of_the_cache()
    {
        await ExpectAllAsync(_cluster.Silos[0]);
        var before = _reads.Count;
        var (staying, _) = await CacheAndReaderAsync();
        await _cluster.RemoveAsync(_cluster.Silos.Last(silo => silo.Services.GetRequiredService<SiloCache>() != staying));
        await ExpectAllAsync(_cluster.Silos[0]);
        var again = _reads.Count(read => read.Value > 1);
        Assert.InRange(again, 0, before - 1);
    }

    [Fact, Soak]
    public async Task Silo_that_does_not_answer_delays_readers_once()
    {
        var calls = 0;
        var (cache, reader) = await CacheAndReaderAsync();
        cache.Serve(async (_, stop) =>
        {
            Interlocked.Increment(ref calls);
            await Task.Delay(Timeout.Infinite, stop);
            return [];
        });
        await ExpectAllAsync(reader);
        Assert.InRange(calls, 1, 8); // the reader of each partition may be waiting when the first call fails
    }

    [Fact]
    public async Task Pages_that_were_damaged_on_the_way_are_read_from_the_under_store()
    {
        var (cache, reader) = await CacheAndReaderAsync();
        cache.Serve((pages, _) => new(new byte[pages.Count * 64 * 1024]));
        await ExpectAllAsync(reader);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    private static async Task ExpectAllAsync(IHost silo) =>
        Assert.Equal(Events, await MemoryCluster.BookOf(silo).Streams.ReadAllAsync().CountAsync());

    /// <summary>The cache that has the first ledger, and another silo. Places depend on the ports, so a silo may cache nothing.</summary>
    private async Task<(SiloCache Cache, IHost Reader)> CacheAndReaderAsync()
    {
        var silos = _cluster.Silos.ToDictionary(silo => silo.Services.GetRequiredService<BookSilos>().Self);
        var caching = silos[SiloCache.PlaceOf(new CachedPages { Ledger = await FirstLedgerAsync() }, silos.Keys)!];
        return (caching.Services.GetRequiredService<SiloCache>(), _cluster.Silos.First(silo => silo != caching));
    }

    private async Task<LedgerId> FirstLedgerAsync() =>
        JournalManifest.Parse("journals/0", (await _cluster.Coordinator.ReadAsync("journals/0"))!.Value.Span).Ledgers
            .Holding(default).Stored;

    private async Task<bool> AreMovedAsync()
    {
        // A recovery point that is due begins at the end of a turn, and an idle partition has none.
        await MemoryCluster.BookOf(_cluster.Silos[0]).OutcomeOfAsync(CommandId.From("note", "unknown"));
        foreach (var tiers in _tiers)
            await tiers.OffloadAsync();
        var kept = await _cluster.Ledgers.ListAsync().Select(ledger => BookKeys.OffloadedLedger(ledger)).ToHashSetAsync();
        return !kept.Contains(BookKeys.OffloadedLedger(await FirstLedgerAsync()))
            && (await _cluster.Coordinator.ListAsync(BookKeys.Offloaded)).Count(record => !kept.Contains(record)) >= 6;
    }

    private void AddTiers(DaybookBuilder builder)
    {
        builder.Configure(options =>
            (options.Partitions, options.LedgerBytes, options.MaxRecordBytes, options.RecoveryPointEvery) = (2, 1 << 20, 1 << 17, 1000))
            .WithTiers(t => t.Disk(_folder[$"cache-{Guid.NewGuid():N}"], "64 MiB").Offload(_under, after: TimeSpan.Zero));
        var open = builder.Setup.Tiers!;
        builder.Setup.UseTiers((ledgers, coordinator, peers, scheduler, time, logging) =>
        {
            var tiers = (TieredLedgerStore)open(ledgers, coordinator, peers, scheduler, time, logging);
            _tiers.Add(tiers);
            return tiers;
        });
    }

    private Exception? Count(string name)
    {
        if (!name.EndsWith("index", StringComparison.Ordinal))
            _reads.AddOrUpdate(name, 1, static (_, count) => count + 1);
        return null;
    }
}
