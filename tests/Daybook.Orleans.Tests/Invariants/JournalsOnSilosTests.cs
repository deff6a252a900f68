using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Silos;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>The journals of partitions that silos own.</summary>
public sealed class JournalsOnSilosTests(ITestOutputHelper output) : TwoSilos(output)
{
    private const int LedgerBytes = 1024 * 1024;
    private int _filled;

    [Fact]
    public async Task J1_every_silo_reads_the_same_events_without_a_gap_and_none_before_it_is_acknowledged()
    {
        var (feed, other) = (await FeedAsync(First[0]), await FeedAsync(Second[0]));
        await FillAsync(First[0], 20);
        await RenewLeaseAsync(First[0], silo: 0);
        await FillAsync(First[0], 20);
        var seen = await ReadAsync(feed, First[0], until: 41);
        Assert.Equal(Enumerable.Range(1, 41), seen.Select(e => (int)e.Version.Value));

        var ledger = (await ManifestAsync(First[0])).Ledgers[^1].Id;
        Cluster.Ledgers.HoldAcknowledgements(ledger);
        var filling = FillAsync(First[0], 1);
        await Cluster.Ledgers.WhenHeldAsync(1);
        var reading = ReadAsync(feed, First[0], until: 42);
        await FillAsync(Second[0], 1);
        await ReadAsync(other, Second[0], until: 2);
        Assert.False(reading.IsCompleted);
        Cluster.Ledgers.Release(ledger);
        await filling;
        Assert.Equal(42, (await reading)[^1].Version.Value);
    }

    [Fact]
    public async Task J2_silo_that_cannot_put_its_next_ledger_into_the_manifest_stops_and_writes_nothing_there()
    {
        var (key, before, stream) = (KeyOf(First[0]), StatusOf(First[0], silo: 0).Epoch, BesideIn(First[0]));
        var record = (await Cluster.Coordinator.ReadAsync(key))!;
        await Cluster.Coordinator.UpdateAsync(key, record.Value, record.Version); // as if another owner had written
        var written = 0;
        await Wait.UntilAsync(async () =>
        {
            var id = CommandId.From("note", $"{written++}");
            await Patience.TryAsync(() =>
                Book.Streams.AppendAsync(stream, ExpectedVersion.Any, new[] { new EventData("note", new byte[LedgerBytes / 4]) }, id));
            return StatusOf(First[0], silo: 0).Epoch > before;
        }, "the silo had stopped and owned the partition again");
        Assert.Equal(written, await Book.Streams.ReadAsync(stream).CountAsync());
        Assert.Empty(await Cluster.Ledgers.ListAsync().Except(LedgersAsync()).ToListAsync());
    }

    [Fact]
    public async Task J6_T2_next_owner_reads_nothing_from_before_the_recovery_point_and_knows_commands_and_payments()
    {
        await FillAsync(First[0], 10);
        await RenewLeaseAsync(First[0], silo: 0);
        while ((await ManifestAsync(First[0])).RecoveryPoint is not { } point
            || point.Offset < (await ManifestAsync(First[0])).Ledgers[^1].First)
            await FillAsync(First[0], 100);
        var (fill, id) = (new Fill(First[0], 1), CommandId.From("fill", "remembered"));
        var outcome = await Book.SendAsync(fill, id);
        Cluster.Messages.Copies = message => message is DecisionMessage ? 0 : 1;
        Assert.IsType<Outcome.Accepted>(await PayAsync(Second[0], First[0], "1")); // prepared, and not yet made

        var old = (await ManifestAsync(First[0])).Ledgers.SkipLast(1).Select(ledger => ledger.Id).ToHashSet();
        Cluster.Ledgers.ThrowFromReads = ledger =>
            old.Contains(ledger) ? new InvalidOperationException($"Ledger {ledger} was read.") : null;
        await RenewLeaseAsync(First[0], silo: 0);
        Assert.Equal(outcome, await Book.SendAsync(fill, id));
        var reading = CoinsInAsync(First[0]);
        Cluster.Messages.Copies = _ => 1;
        Assert.Equal(Coins + _filled + 2, await reading);
    }

    protected override void Configure(DaybookBuilder book)
    {
        base.Configure(book);
        book.Configure(options => (options.RecoveryPointEvery, options.SnapshotEvery, options.LedgerBytes) = (1000, 10, LedgerBytes));
        book.Configure(options => options.CommandIdScope = CommandIdScope.Automatic); // a claim could wait for the ledger that a test holds
    }

    private static string KeyOf(string purse) => $"journals/{MemoryCluster.PartitionOf(purse)}";

    /// <summary>A stream in the partition of a purse.</summary>
    private static StreamId BesideIn(string purse) =>
        Enumerable.Range(0, 1000).Select(number => new StreamId($"notes{number}"))
            .First(stream => MemoryCluster.Map.Of(stream) == MemoryCluster.PartitionOf(purse));

    /// <summary>What the silo that does not own the partition of a purse reads of it.</summary>
    private ValueTask<IEventFeed> FeedAsync(string purse) =>
        Cluster.Silos[First.Contains(purse) ? 1 : 0].Services.GetRequiredService<SiloPartitions>()
            .Book.OpenFeedAsync(MemoryCluster.PartitionOf(purse));

    /// <summary>The events of a purse, until one has the given version.</summary>
    private static async Task<List<RecordedEvent>> ReadAsync(IEventFeed feed, string purse, int until)
    {
        var (seen, next) = (new List<RecordedEvent>(), default(JournalOffset));
        while (seen.Count == 0 || seen[^1].Version.Value < until)
        {
            var batch = await feed.ReadAsync(next, 1000);
            Assert.Equal(next, batch.First);
            next = batch.Next;
            seen.AddRange(batch.Events.Where(e => e.Stream == StreamId.For("purse", purse)));
        }
        return seen;
    }

    private async Task FillAsync(string purse, int count)
    {
        await Task.WhenAll(Enumerable.Range(0, count).Select(_ => Book.SettleAsync(new Fill(purse, 1), new CommandId(Guid.NewGuid()))));
        _filled += purse == First[0] ? count : 0;
    }

    private async Task<JournalManifest> ManifestAsync(string purse) =>
        JournalManifest.Parse(KeyOf(purse), (await Cluster.Coordinator.ReadAsync(KeyOf(purse)))!.Value.Span);

    /// <summary>The ledgers that journals and recovery points are in.</summary>
    private async IAsyncEnumerable<LedgerId> LedgersAsync()
    {
        foreach (var key in await Cluster.Coordinator.ListAsync("journals"))
        {
            var manifest = JournalManifest.Parse(key, (await Cluster.Coordinator.ReadAsync(key))!.Value.Span);
            foreach (var ledger in manifest.Named)
                yield return ledger;
        }
    }
}
