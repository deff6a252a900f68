using System.Data.Common;
using Daybook.Projections;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;

namespace Daybook.Embedded.Tests.Sqlite;

public sealed class SqliteFairnessTests
{
    [Fact]
    public async Task Reaction_waits_for_one_batch_of_a_slow_projection_and_not_for_one_per_partition()
    {
        await using var books = new SqliteBooks();
        using var permits = new SemaphoreSlim(0);
        var (slow, mails) = (books.Sink.Writer(new Slow(permits)), books.Sink.Checkpoints("reaction:mails"));
        await mails.StartAsync(default, new Epoch(1), default);
        ProjectionBatch[] batches = [await ClaimAsync(slow, 0), await ClaimAsync(slow, 1), await ClaimAsync(slow, 2)];

        var writing = Task.WhenAll(batches.Select(batch => slow.ApplyAsync(batch).AsTask()));
        var advancing = mails.AdvanceAsync(default, new Epoch(1), default, new JournalOffset(1));
        permits.Release();

        await advancing;
        Assert.False(writing.IsCompleted);
        permits.Release(2);
        await writing;
    }

    private static async Task<ProjectionBatch> ClaimAsync(IProjectionWriter writer, int partition)
    {
        var (feed, added) = (new MemoryEventFeed(new PartitionId(partition)), new Added(1));
        feed.Append("s", added);
        var first = await writer.StartAsync(feed.Partition, feed.Epoch);
        return new(feed.Partition, feed.Epoch, first, feed.Head, [new ProjectedEvent(added, (await feed.ReadAsync(first, 1)).Events[0])]);
    }

    [Projection("slow")]
    private sealed class Slow(SemaphoreSlim permits) : IRelationalProjection
    {
        public ValueTask CreateAsync(DbConnection connection, CancellationToken cancellationToken = default) => default;

        public async ValueTask ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            Assert.True(await permits.WaitAsync(TimeSpan.FromMinutes(1), cancellationToken));
    }
}
