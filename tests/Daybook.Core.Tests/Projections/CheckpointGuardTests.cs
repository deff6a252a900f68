using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Projections;

namespace Daybook.Core.Tests.Projections;

public sealed class CheckpointGuardTests
{
    [Fact]
    public async Task Callers_that_arrive_during_a_query_share_the_next_one()
    {
        var open = new TaskCompletionSource();
        var sink = new CountingSink(open.Task);
        var writer = new LosingSink().Writer(new PotSums());
        var guard = new CheckpointGuard(sink, writer, new MemoryEventFeed(default), [], Scheduler.ThreadPool, (_, _) => { });

        // Only a query that begins after the later calls finds their record.
        var confirmed = Task.WhenAll(Enumerable.Range(0, 4).Select(caller => guard.ConfirmAsync(new(Math.Min(caller, 1)), default)));
        open.SetResult();

        Assert.All(await confirmed.WaitAsync(Wait.Limit), Assert.Null);
        Assert.Equal(2, sink.Queries);
        Assert.False(guard.IsRecheckDue);
    }

    private sealed class CountingSink(Task open) : IRollbackAwareSink
    {
        private long _queries;

        public long Queries => Interlocked.Read(ref _queries);

        public async ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
            IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
        {
            await open;
            return [new JournalOffset(Interlocked.Increment(ref _queries))];
        }
    }
}
