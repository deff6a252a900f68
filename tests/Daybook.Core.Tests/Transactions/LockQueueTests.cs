using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transactions;

public sealed class LockQueueTests
{
    private readonly LockQueue<string> _queue = new();

    [Fact]
    public void Transactions_that_hold_other_streams_go_before_those_that_hold_none()
    {
        _queue.Enqueue("empty 1", WaiterKind.TransactionHoldingNothing);
        _queue.Enqueue("holding 1", WaiterKind.TransactionHoldingOthers);
        _queue.Enqueue("empty 2", WaiterKind.TransactionHoldingNothing);
        _queue.Enqueue("holding 2", WaiterKind.TransactionHoldingOthers);
        Assert.Equal(["holding 1", "holding 2", "empty 1", "empty 2"], [Next(), Next(), Next(), Next()]);
        Assert.False(_queue.TryDequeue(out _));
    }

    [Fact]
    public void Requests_neither_overtake_nor_are_overtaken()
    {
        _queue.Enqueue("holding 1", WaiterKind.TransactionHoldingOthers);
        _queue.Enqueue("read", WaiterKind.Request);
        _queue.Enqueue("holding 2", WaiterKind.TransactionHoldingOthers);
        _queue.Enqueue("empty", WaiterKind.TransactionHoldingNothing);
        _queue.Enqueue("command", WaiterKind.Request);
        Assert.Equal(["holding 1", "read", "holding 2", "empty", "command"], [Next(), Next(), Next(), Next(), Next()]);
    }

    /// <summary>A limit for the first waiter alone would let the hundredth wait for 800 transactions.</summary>
    [Fact]
    public void T10_no_waiter_is_overtaken_more_often_than_the_limit()
    {
        for (var i = 0; i < 100; i++)
            _queue.Enqueue("waiter", i % 2 == 0 ? WaiterKind.TransactionHoldingNothing : WaiterKind.Request);
        var served = Enumerable.Range(0, LockQueue<string>.MostOvertaking + 101).Select(_ => NextAfterAnotherTransaction());
        Assert.Equal(
            [.. Enumerable.Repeat("holding", LockQueue<string>.MostOvertaking), .. Enumerable.Repeat("waiter", 100), "holding"], served);
    }

    private string NextAfterAnotherTransaction()
    {
        _queue.Enqueue("holding", WaiterKind.TransactionHoldingOthers);
        return Next();
    }

    private string Next()
    {
        Assert.True(_queue.TryDequeue(out var waiter));
        return waiter;
    }
}
