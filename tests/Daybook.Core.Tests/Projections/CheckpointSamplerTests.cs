using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Projections;

public sealed class CheckpointSamplerTests
{
    [Fact]
    public async Task Callers_that_arrive_during_a_query_share_the_next_one()
    {
        var open = new TaskCompletionSource();
        var sampler = new CheckpointSampler(new CountingSink(open.Task), Scheduler.ThreadPool);
        var reads = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => sampler.ReadAsync([], default).AsTask()));
        open.SetResult();

        Assert.Equal([1L, 2L, 2L, 2L], (await reads.WaitAsync(Wait.Limit)).Select(sum => sum!.Value.Value));
        Assert.Equal(new JournalOffset(3), await sampler.ReadAsync([], default));
    }

    private sealed class CountingSink(Task open) : IRollbackAwareSink
    {
        private long _queries;

        public async ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
            IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
        {
            await open;
            return [new JournalOffset(Interlocked.Increment(ref _queries))];
        }
    }
}
