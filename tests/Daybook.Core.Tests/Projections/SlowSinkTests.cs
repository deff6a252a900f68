using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections;

public sealed class SlowSinkTests
{
    [Fact]
    public async Task Book_settles_although_confirming_a_checkpoint_takes_longer_than_a_round()
    {
        await using var book = await new DaybookBuilder().UseMemory().UseProjectionSink(_ => new(new SlowSink()))
            .AddHandlers(typeof(PotHandlers)).AddProjection<PotSums, PotSum>().Configure(o => o.Partitions = 1)
            .OpenAsync(time: new ManualTime());
        await book.FillAsync("a", 5);

        await new BookSettling(book).WaitAsync(Wait.Limit, default);

        Assert.Equal(5, await book.SumAsync("a"));
    }

    private sealed class SlowSink : LosingSink, IRollbackAwareSink
    {
        private static readonly TimeSpan s_latency = TimeSpan.FromMilliseconds(300);

        public async ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
            IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default)
        {
            await Task.Delay(s_latency, TimeProvider.System, cancellationToken);
            lock (Stored)
                return [.. keys.Select(key => Stored.GetValueOrDefault((key.Projection, key.Partition)))];
        }
    }
}
