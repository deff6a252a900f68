using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Partitions;

public sealed class AppendsInFlightTests
{
    [Fact]
    public async Task J4_oldest_append_wakes_the_owner_which_takes_all_that_have_settled_in_order()
    {
        using var woken = new SemaphoreSlim(0);
        var appends = new AppendsInFlight(TimeProvider.System, () => woken.Release());
        TaskCompletionSource<EntryId>[] ledger = [new(), new(), new()];
        foreach (var append in ledger)
            appends.Add(append.Task);

        ledger[1].SetResult(new EntryId(1));
        Assert.False(appends.TryTake(out _));
        ledger[0].SetResult(new EntryId(0));
        await woken.WaitAsync();
        Assert.True(appends.TryTake(out var first));
        Assert.True(appends.TryTake(out var second));
        Assert.Equal((0, 1), ((await first).Value, (await second).Value));
        Assert.False(appends.TryTake(out _));

        appends.Await();
        ledger[2].SetException(new DaybookException(ErrorCode.StoreFailed, "The store failed."));
        await woken.WaitAsync();
        Assert.True(appends.TryTake(out var failed));
        Assert.True(failed.IsFaulted);
        appends.Await();
        Assert.Equal(TimeSpan.Zero, appends.Waiting);
        Assert.Equal(0, woken.CurrentCount);
    }
}
