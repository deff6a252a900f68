using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Budget;

public sealed class MemoryAccountTests
{
    private readonly SimulatedScheduler _scheduler = new(1);
    private readonly MemoryAccount _account;

    public MemoryAccountTests() => _account = new(budget: 3000, workingBytes: 1000, _scheduler, _scheduler.Time);

    private MemoryHolder A => _account.Holder("a");

    private MemoryHolder B => _account.Holder("b");

    [Fact]
    public void Grants_shrink_as_the_share_fills_and_optional_work_gets_none()
    {
        long[] granted = [.. Enumerable.Range(0, 5).Select(_ => A.Take(100, 400).Bytes)];

        Assert.Equal([400L, 300, 150, 100, 100], granted);
        Assert.Null(B.TryTake(1, 1));
    }

    [Fact]
    public void Snapshot_shows_grants_and_caches_until_they_are_disposed()
    {
        var (grant, cache) = (A.Take(10, 10), _account.AddCache("c", 50, () => 7));
        using var other = _account.AddCache("c", 50, () => 1);
        Assert.Equal([new MemoryUse("a", 10, 0, 0), new MemoryUse("c", 8, 100, 0)], _account.Snapshot());

        grant.Dispose();
        grant.Resize(99);
        cache.Dispose();

        Assert.Equal([new MemoryUse("a", 0, 0, 0), new MemoryUse("c", 1, 50, 0)], _account.Snapshot());
    }

    [Fact]
    public void Requests_wait_in_order_and_a_cancelled_one_takes_nothing() => _scheduler.Run(async () =>
    {
        using var cancel = new CancellationTokenSource();
        using var all = A.Take(1000, 1000);
        var (large, small) = (A.TakeAsync(600, 600, cancel.Token).AsTask(), A.TakeAsync(10, 10, default).AsTask());
        all.Resize(900);
        Assert.Equal(2, A.Waiting);

        await _scheduler.CancelAsync(cancel);

        Assert.Equal(910, A.Bytes);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => large);
        Assert.Equal(10, (await small).Bytes);
    });

    [Fact]
    public void Holder_that_hangs_with_everything_does_not_stop_another() => _scheduler.Run(async () =>
    {
        using var hung = A.Take(1000, 1000);
        var first = B.TakeAsync(5000, 5000, default).AsTask();
        var second = B.TakeAsync(100, 100, default).AsTask();
        Assert.Equal((5000L, 1), (B.Bytes, B.Waiting));

        (await first).Dispose();

        Assert.Equal(0, B.Waiting);
        Assert.Equal(100, (await second).Bytes);
    });

    [Fact]
    public void Holder_that_waits_for_itself_gets_a_small_grant() => _scheduler.Run(async () =>
    {
        using var first = A.Take(1000, 1000);
        using var second = await A.TakeAsync(500, 500, overdue: 20, default);

        Assert.Equal(20, second.Bytes);
    });
}
