using Daybook.Core.Deciding;

namespace Daybook.Core.Tests.Transactions;

public sealed class LockQueueTests
{
    private readonly LockQueue _queue = new();

    [Fact]
    public void Waiters_that_hold_other_streams_go_first_and_each_kind_keeps_its_order()
    {
        _queue.Enqueue("command 1", holdsOthers: false);
        _queue.Enqueue("transfer 1", holdsOthers: true);
        _queue.Enqueue("command 2", holdsOthers: false);
        _queue.Enqueue("transfer 2", holdsOthers: true);
        Assert.Equal(["transfer 1", "transfer 2", "command 1", "command 2"], [Next(), Next(), Next(), Next()]);
        Assert.False(_queue.TryDequeue(out _));
    }

    [Fact]
    public void T10_waiters_that_hold_nothing_do_not_starve()
    {
        _queue.Enqueue("command 1", holdsOthers: false);
        _queue.Enqueue("command 2", holdsOthers: false);
        var served = Enumerable.Range(0, 2 * (LockQueue.MostOvertaking + 1)).Select(_ => NextAfterAnotherTransfer()).ToList();
        Assert.Equal(LockQueue.MostOvertaking, served.IndexOf("command 1"));
        Assert.Equal("command 2", served[^1]);
    }

    [Fact]
    public void Transactions_that_overtake_nothing_are_not_limited()
    {
        for (var i = 0; i <= 2 * LockQueue.MostOvertaking; i++)
            Assert.Equal("transfer", NextAfterAnotherTransfer());
    }

    private object NextAfterAnotherTransfer()
    {
        _queue.Enqueue("transfer", holdsOthers: true);
        return Next();
    }

    private object Next()
    {
        Assert.True(_queue.TryDequeue(out var waiter));
        return waiter;
    }
}
