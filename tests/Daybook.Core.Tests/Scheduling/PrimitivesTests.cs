using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Scheduling;

/// <summary>On the thread pool. <c>SimulatedSchedulerTests</c> has them on one thread.</summary>
public sealed class PrimitivesTests
{
    private static readonly Scheduler s_scheduler = Scheduler.ThreadPool;

    [Fact]
    public async Task A_promise_is_settled_once_and_never_runs_its_caller_inside_that()
    {
        var promise = new Promise<int>(s_scheduler);
        var inside = new ThreadLocal<bool>();
        var caller = CallAsync();

        inside.Value = true;
        var isFirst = promise.TrySetResult(1);
        inside.Value = false;

        Assert.True(isFirst && promise.IsSettled);
        Assert.False(promise.TrySetResult(2) || promise.TrySetException(new TimeoutException()));
        Assert.Equal((1, false), await caller);

        async Task<(int, bool)> CallAsync() => (await promise.Task.ConfigureAwait(false), inside.Value);
    }

    [Fact]
    public async Task A_promise_carries_errors_and_cancellation()
    {
        var (failed, cancelled) = (new Promise<int>(s_scheduler), new Promise<int>(s_scheduler));
        failed.TrySetException(new TimeoutException());
        cancelled.TrySetException(new OperationCanceledException());

        await Assert.ThrowsAsync<TimeoutException>(() => failed.Task);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.Task);
        Assert.True(cancelled.Task.IsCanceled);
    }

    [Fact]
    public async Task Everyone_who_waits_for_a_signal_sees_the_change()
    {
        var signal = new Signal(s_scheduler);
        var value = 0;
        var waiters = Enumerable.Range(1, 100).Select(v => signal.WaitForAsync(() => Volatile.Read(ref value) >= v).AsTask()).ToList();
        Assert.DoesNotContain(waiters, waiter => waiter.IsCompleted);

        for (var i = 0; i < 100; i++)
        {
            Interlocked.Increment(ref value);
            signal.Raise();
        }

        await Task.WhenAll(waiters).WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task A_signal_between_the_look_and_the_wait_is_not_lost()
    {
        var signal = new Signal(s_scheduler);
        var looks = 0;

        await signal.WaitForAsync(() =>
        {
            signal.Raise(); // what another thread may do at this very moment
            return ++looks == 3;
        });

        Assert.Equal(3, looks);
    }

    [Fact]
    public async Task A_cancelled_wait_ends_and_the_others_go_on()
    {
        using var stop = new CancellationTokenSource();
        var signal = new Signal(s_scheduler);
        var isOver = false;
        var cancelled = signal.WaitForAsync(() => false, stop.Token).AsTask();
        var other = signal.WaitForAsync(() => isOver).AsTask();

        stop.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        isOver = true;
        signal.Raise();

        await other;
    }

    [Fact]
    public async Task A_lock_lets_one_in_at_a_time()
    {
        var turn = new AsyncLock(s_scheduler);
        var (inside, total) = (0, 0);

        await Task.WhenAll(Enumerable.Range(0, 1000).Select(async _ =>
        {
            using var held = await turn.EnterAsync();
            Assert.Equal(1, Interlocked.Increment(ref inside));
            await s_scheduler.YieldAsync();
            total++;
            Interlocked.Decrement(ref inside);
        }));

        Assert.Equal(1000, total);
    }

    [Fact]
    public async Task A_lock_follows_its_number_of_places()
    {
        var turn = new AsyncLock(s_scheduler);
        var first = await turn.EnterAsync();
        var waiting = turn.EnterAsync().AsTask();

        turn.Resize(2);
        var second = await waiting;
        turn.Resize(1);
        first.Dispose();
        var third = turn.EnterAsync().AsTask();

        Assert.False(third.IsCompleted);
        second.Dispose();
        (await third).Dispose();
    }

    [Fact]
    public async Task Who_stops_waiting_for_a_lock_does_not_hold_the_others_up()
    {
        using var stop = new CancellationTokenSource();
        var turn = new AsyncLock(s_scheduler);
        var first = await turn.EnterAsync();
        var second = turn.EnterAsync(stop.Token).AsTask();
        var third = turn.EnterAsync().AsTask();

        stop.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        first.Dispose();
        first.Dispose(); // without a further effect
        var held = await third;
        var fourth = turn.EnterAsync().AsTask();

        Assert.False(fourth.IsCompleted);
        held.Dispose();
        (await fourth).Dispose();
    }

    [Fact]
    public async Task A_yield_leaves_the_thread_of_the_caller_to_it()
    {
        var inside = new ThreadLocal<bool> { Value = true };
        var going = GoAsync();
        inside.Value = false;

        Assert.False(await going);

        async Task<bool> GoAsync()
        {
            await s_scheduler.YieldAsync().ConfigureAwait(false);
            return inside.Value;
        }
    }
}
