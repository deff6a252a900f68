using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Projections;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Feeds;

/// <summary>A feed that reads the ledgers beside the owners of a partition.</summary>
public sealed class LedgerFeedTests
{
    private static readonly PartitionId s_partition = new(0);
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private long _followed;

    [Fact]
    public async Task J1_L19_feed_follows_rolls_owners_and_truncation_without_gap_or_double()
    {
        const int Owners = 4, Each = 2000;
        var following = FollowAsync(Owners * Each);
        for (var owner = 0; owner < Owners; owner++)
        {
            await using var book = await OpenAsync();
            await Task.WhenAll(Enumerable.Range(0, Each).Select(i => AppendAsync(book, i % 7)));
            await using (await OpenAsync(standsBy: true))
                await AppendAsync(book, -1); // of no concern: the standby takes nothing over
            if (owner == 0)
                continue;
            var head = book.Partitions[0].Head!.Value;
            await Wait.UntilAsync(
                () => following.IsCompleted || Volatile.Read(ref _followed) >= head.Value, "the feed has read what will be deleted");
            await Wait.UntilAsync(
                async () => (await book.TruncateAsync(s_partition, head)).Value > 0, "a recovery point covers the first ledger");
        }
        var last = await following;

        var late = await LedgerFeed.OpenAsync(s_partition, _ledgers, _coordinator, Scheduler.ThreadPool, TimeProvider.System, Runs.Limit);
        var gone = await Assert.ThrowsAsync<DaybookException>(() => late.ReadAsync(default, 10, Runs.Limit).AsTask());
        Assert.Equal(ErrorCode.Truncated, gone.Code);
        Assert.True(late.Epoch.Value >= Owners);
        Assert.NotEmpty((await late.ReadAsync(last, 10, Runs.Limit)).Events);
    }

    [Fact]
    public async Task Book_that_stands_by_reads_what_the_owner_records_and_its_reads_end_with_it()
    {
        await using var owner = await OpenAsync();
        var standby = await OpenAsync(standsBy: true);
        var feed = await standby.OpenFeedAsync(s_partition);
        var reading = feed.ReadAsync(default, 10);
        await AppendAsync(owner, 1);
        Assert.Equal("log/1", Assert.Single((await reading).Events).Stream.Value);
        Assert.Equal(owner.Partitions[0].Head, feed.Head);

        var waiting = feed.ReadAsync(feed.Head, 10);
        await standby.DisposeAsync();
        Assert.Equal(ErrorCode.Closed, (await Assert.ThrowsAsync<DaybookException>(() => waiting.AsTask())).Code);
    }

    [Fact]
    public async Task Feed_of_a_partition_that_does_not_exist_is_refused()
    {
        await using var book = await OpenAsync();
        Assert.Equal(ErrorCode.InvalidArgument,
            (await Assert.ThrowsAsync<DaybookException>(() => book.OpenFeedAsync(new PartitionId(1)).AsTask())).Code);
    }

    /// <summary>Reads until so many events were seen: each stream's in order, none missing, none twice.</summary>
    /// <returns>The offset of the last one.</returns>
    private async Task<JournalOffset> FollowAsync(int events)
    {
        var feed = await LedgerFeed.OpenAsync(s_partition, _ledgers, _coordinator, Scheduler.ThreadPool, TimeProvider.System, Runs.Limit);
        var versions = new Dictionary<StreamId, long>();
        var last = default(JournalOffset);
        for (var next = default(JournalOffset); events > 0;)
        {
            var batch = await feed.ReadAsync(next, 100, new CancellationTokenSource(TimeSpan.FromMinutes(1)).Token);
            Assert.Equal(next, batch.First);
            foreach (var recorded in batch.Events)
            {
                Assert.InRange(recorded.Position.Offset.Value, batch.First.Value, batch.Next.Value - 1);
                Assert.Equal(versions.GetValueOrDefault(recorded.Stream) + 1, recorded.Version.Value);
                versions[recorded.Stream] = recorded.Version.Value;
                last = recorded.Position.Offset;
            }
            events -= batch.Events.Count(recorded => recorded.Stream.Value != "log/-1");
            next = batch.Next;
            Volatile.Write(ref _followed, next.Value);
        }
        return last;
    }

    private static async Task AppendAsync(Book book, int stream) => Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(
        new StreamId($"log/{stream}"), ExpectedVersion.Any, new[] { new EventData("test.log", new byte[2000]) }, Books.NewId()));

    private async Task<Book> OpenAsync(bool standsBy = false)
    {
        var builder = new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
            .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow) = (1, 1 << 20, 1000, 1000));
        return standsBy ? builder.Start() : await builder.OpenAsync();
    }
}
