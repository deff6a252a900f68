using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Scheduling;

/// <summary>Calls that wait at the same time share a batch. A batch ends when the test lets it.</summary>
public sealed class CallBatcherTests
{
    private readonly List<(string Requests, TaskCompletionSource End, CancellationToken Token)> _batches = [];
    private readonly CallBatcher<int, int> _batcher;
    private int _started;

    public CallBatcherTests() => _batcher = new(new InlineScheduler(), mostCalls: 3, mostBatches: 2, RunAsync);

    private IEnumerable<string> Requests => _batches.Select(batch => batch.Requests);

    [Fact]
    public async Task Lone_calls_start_at_once_and_those_behind_them_share_bounded_batches()
    {
        var calls = Enumerable.Range(1, 6).Select(Call).ToArray();
        Assert.Equal(["1", "2"], Requests);
        for (var i = 0; i < 4; i++)
        {
            // If two batches ended at once, their successors could start in either order.
            await Wait.UntilAsync(() => Volatile.Read(ref _started) >= Math.Min(i + 2, 4), "the next batch has started");
            _batches[i].End.SetResult();
            await calls[Math.Min(i * i, 5)].WaitAsync(Wait.Limit);
        }
        Assert.Equal(["1", "2", "3 4 5", "6"], Requests);
        Assert.Equal([-1, -2, -3, -4, -5, -6], (await Task.WhenAll(calls)).AsEnumerable());
    }

    [Fact]
    public void Burst_is_one_batch()
    {
        using (CallBurst.Begin())
        {
            _ = Call(1);
            using (CallBurst.Begin())
                _ = Call(2);
            Assert.Empty(_batches);
        }
        Assert.Equal(["1 2"], Requests);
    }

    [Fact]
    public async Task Batch_is_cancelled_only_by_its_last_caller()
    {
        using CancellationTokenSource first = new(), second = new();
        var calls = Burst(first.Token, second.Token);
        await first.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[0]);
        Assert.False(calls[1].IsCompleted || _batches[0].Token.IsCancellationRequested);
        await second.CancelAsync();
        Assert.True(_batches[0].Token.IsCancellationRequested);
        Assert.Equal(second.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[1])).CancellationToken);
    }

    [Fact]
    public async Task Failed_batch_fails_its_calls_and_no_later_one()
    {
        var calls = Burst(default, default);
        _batches[0].End.SetException(new TimeoutException());
        foreach (var call in calls)
            await Assert.ThrowsAsync<TimeoutException>(() => call);
        var later = Call(7);
        _batches[1].End.SetResult();
        Assert.Equal(-7, await later);
    }

    private Task<int> Call(int request) => _batcher.CallAsync(request, default);

    private Task<int>[] Burst(params CancellationToken[] tokens)
    {
        using var burst = CallBurst.Begin();
        return [.. tokens.Select((token, index) => _batcher.CallAsync(index, token))];
    }

    private async Task RunAsync(List<BatchedCall<int, int>> batch, CancellationToken cancellationToken)
    {
        var end = new TaskCompletionSource();
        _batches.Add((string.Join(' ', batch.Select(call => call.Request)), end, cancellationToken));
        Interlocked.Increment(ref _started);
        await end.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        batch.ForEach(call => call.TrySetResult(-call.Request));
    }
}
