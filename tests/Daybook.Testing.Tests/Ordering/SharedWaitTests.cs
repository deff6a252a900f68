using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>How the waits of one process share their requests to a lead. The test responds for the lead.</summary>
public sealed class SharedWaitTests
{
    private readonly SimulatedScheduler _scheduler = new(seed: 1) { WorkTime = TimeSpan.Zero };
    private readonly List<(long[] Offsets, Promise<bool[]> Response, CancellationToken Token)> _requests = [];
    private readonly SharedWaits _waits;

    public SharedWaitTests() => _waits = new SharedWaits(new("chain", 1), default, AskAsync, _scheduler, _scheduler.Time);

    [Fact]
    public void Waits_that_begin_during_a_request_leave_together_with_those_that_it_has_not_ended() => _scheduler.Run(async () =>
    {
        var first = await BeginAsync([1, 2]);
        var later = await BeginAsync([3, 4]);

        await RespondAsync(0, false, true);
        Assert.Equal([false, true, false, false], first.Concat(later).Select(wait => wait.IsCompleted));
        await RespondAsync(1, true, true, true);

        Assert.DoesNotContain(false, await Task.WhenAll(first.Concat(later)));
        Assert.Equal([[1, 2], [1, 3, 4]], _requests.Select(request => request.Offsets));
    });

    [Fact]
    public void Command_that_is_held_up_delays_others_only_briefly() => _scheduler.Run(async () =>
    {
        var held = await BeginAsync([9]);
        var shown = await BeginAsync([1]);

        await _scheduler.DelayAsync(SharedWaits.LongestQueuing, _scheduler.Time);
        await RespondAsync(1, true);

        Assert.True(await shown[0]);
        Assert.False(held[0].IsCompleted);
        Assert.Equal([[9], [1]], _requests.Select(request => request.Offsets));
    });

    [Fact]
    public void Request_is_cancelled_with_its_last_wait_and_later_waits_still_share() => _scheduler.Run(async () =>
    {
        using var early = new CancellationTokenSource();
        using var late = new CancellationTokenSource();
        Task<bool>[] waits = [WaitAsync(1, early.Token), WaitAsync(2, late.Token)];
        await PassAsync();
        var queued = await BeginAsync([3], early.Token);

        await _scheduler.CancelAsync(early);
        Assert.False(_requests[0].Token.IsCancellationRequested);
        await _scheduler.CancelAsync(late);
        await PassAsync();
        Assert.True(_requests[0].Token.IsCancellationRequested);
        Assert.All(waits.Concat(queued), wait => Assert.True(wait.IsCanceled));

        await BeginAsync([4]);
        Assert.Equal([[1, 2], [4]], _requests.Select(request => request.Offsets));
    });

    [Theory, InlineData(false), InlineData(true)]
    public void After_a_decline_or_a_failure_callers_ask_alone_for_a_while(bool fails) => _scheduler.Run(async () =>
    {
        var waits = await BeginAsync([1, 2]);

        if (fails)
            _requests[0].Response.TrySetException(new DaybookException(ErrorCode.Corrupted, "The kind of the request is unknown."));
        else
            _requests[0].Response.TrySetResult([]);

        Assert.DoesNotContain(true, await Task.WhenAll(waits));
        Assert.False(await WaitAsync(3, default));
        await _scheduler.DelayAsync(TimeSpan.FromSeconds(5), _scheduler.Time);
        await BeginAsync([4]);
        Assert.Equal([[1, 2], [4]], _requests.Select(request => request.Offsets));
    });

    private async ValueTask<bool[]> AskAsync(Position[] outcomes, CancellationToken token)
    {
        var response = new Promise<bool[]>(_scheduler);
        _requests.Add(([.. outcomes.Select(outcome => outcome.Offset.Value)], response, token));
        return await response.Task.WaitAsync(token);
    }

    private Task<bool> WaitAsync(long offset, CancellationToken token) => _waits.TryWaitAsync(new(default, new(offset)), token).AsTask();

    private async Task<Task<bool>[]> BeginAsync(long[] offsets, CancellationToken token = default)
    {
        Task<bool>[] waits = [.. offsets.Select(offset => WaitAsync(offset, token))];
        await PassAsync();
        return waits;
    }

    private Task RespondAsync(int request, params bool[] areShown)
    {
        _requests[request].Response.TrySetResult(areShown);
        return PassAsync();
    }

    /// <summary>Simulated time passes only when all queued work has run.</summary>
    private Task PassAsync() => _scheduler.DelayAsync(TimeSpan.FromMilliseconds(1), _scheduler.Time);
}
