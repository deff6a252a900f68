using Daybook.Core.Consumers;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Reading;

/// <summary>Several feeds as one, on one thread: when the simulation has waited, everything that could happen has happened.</summary>
public sealed class MergedFeedsTests
{
    private static readonly JournalOffset s_never = new(long.MaxValue);
    private readonly SimulatedScheduler _scheduler = new(1);
    private readonly int[] _reads = new int[2];

    [Fact]
    public void Each_feed_is_read_one_batch_ahead_and_no_further() => _scheduler.Run(async () =>
    {
        await using var merged = Merge();
        merged.Add(Feed(0, (from, _) => new(Batch(from))), default, s_never);
        merged.Add(Feed(1, (from, _) => new(Batch(from))), default, s_never);
        await WaitAsync();
        Assert.Equal([1, 1], _reads);
        for (var i = 0; i < 10; i++)
            await merged.NextAsync(default);
        await WaitAsync();
        Assert.InRange(_reads.Sum(), 12, 13); // one batch may be waiting for its turn
        Assert.All(_reads, read => Assert.InRange(read, 3, 9)); // neither starves
    });

    [Fact]
    public void Failure_that_passes_is_tried_again_and_any_other_reaches_the_reader() => _scheduler.Run(async () =>
    {
        await using var merged = Merge();
        merged.Add(Feed(0, (from, read) => read < 5 ? throw new DaybookException(ErrorCode.Unavailable, "away")
            : from.Value == 0 ? new(Batch(from)) : throw new DaybookException(ErrorCode.Corrupted, "damaged")), default, s_never);
        Assert.Equal(1, (await merged.NextAsync(default))!.Batch.Next.Value);
        Assert.Equal(ErrorCode.Corrupted, (await Assert.ThrowsAsync<DaybookException>(() => merged.NextAsync(default).AsTask())).Code);
    });

    [Fact]
    public void Reading_ends_when_every_feed_has_reached_its_end() => _scheduler.Run(async () =>
    {
        await using var merged = Merge();
        merged.Add(Feed(0, (from, _) => new(Batch(from))), default, new JournalOffset(3));
        merged.Add(Feed(1, (from, _) => new(Batch(from))), default, default);
        for (var i = 0; i < 3; i++)
            Assert.Equal(new PartitionId(0), (await merged.NextAsync(default))!.Partition);
        Assert.Null(await merged.NextAsync(default));
        Assert.Equal([3, 0], _reads);
    });

    private static FeedBatch Batch(JournalOffset from) => new(from, from.Plus(1), []);

    private MergedFeeds Merge() => new(
        10, new Retries(TimeSpan.FromSeconds(10), _scheduler, _scheduler.Time), new BookClosing(), _scheduler, MemoryAccount.Unlimited());

    private MeasuredFeed Feed(int partition, Func<JournalOffset, int, ValueTask<FeedBatch>> read) =>
        new(new PartitionId(partition), default, default, (from, _, _) => read(from, ++_reads[partition]));

    private Task WaitAsync() => Task.Delay(TimeSpan.FromMinutes(1), _scheduler.Time);
}
