using Daybook.Projections;
using Daybook.Scheduling;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>How the waits of one process share their requests. The test responds for the other process.</summary>
public sealed class SharedRequestTests
{
    private readonly SimulatedScheduler _scheduler = new(seed: 1) { WorkTime = TimeSpan.Zero };
    private readonly List<(long[] Offsets, Promise<int> Response)> _requests = [];
    private SharedRequest<int> _shared;

    public SharedRequestTests() => _shared = new(AskAsync, _scheduler);

    [Fact]
    public void Callers_that_arrive_during_a_request_share_the_next_one() => _scheduler.Run(async () =>
    {
        var waits = await BeginAsync([1, 2, 3]);

        await RespondAsync(0, 10);
        Assert.Equal([true, false, false], waits.Select(wait => wait.IsCompleted));
        await RespondAsync(1, 20);

        var responses = await Task.WhenAll(waits);
        Assert.Equal([10, 20, 20], responses);
        Assert.Equal([[1], [2, 3]], _requests.Select(request => request.Offsets));
    });

    [Fact]
    public void Slow_request_does_not_hold_up_the_next_one_if_they_may_overlap() => _scheduler.Run(async () =>
    {
        _shared = new(AskAsync, _scheduler) { Overlap = (TimeSpan.FromMilliseconds(1), _scheduler.Time) };
        var waits = await BeginAsync([1, 2, 3]);
        await PassAsync();

        await RespondAsync(1, 20);

        Assert.Equal([false, true, true], waits.Select(wait => wait.IsCompleted));
        Assert.Equal([[1], [2, 3]], _requests.Select(request => request.Offsets));
    });

    [Fact]
    public void Request_is_sent_again_for_the_others_when_its_sender_gives_up() => _scheduler.Run(async () =>
    {
        using var impatient = new CancellationTokenSource();
        await BeginAsync([1]);
        var sender = await BeginAsync([2], impatient.Token);
        var other = await BeginAsync([3]);
        await RespondAsync(0, 10);

        await _scheduler.CancelAsync(impatient);
        await PassAsync();
        await RespondAsync(2, 30);

        Assert.True(sender[0].IsCanceled);
        Assert.Equal(30, await other[0]);
    });

    [Fact]
    public void Failure_reaches_the_callers_of_its_request_only() => _scheduler.Run(async () =>
    {
        var waits = await BeginAsync([1, 2, 3]);
        await RespondAsync(0, 10);
        var later = await BeginAsync([4]);

        _requests[1].Response.TrySetException(new DaybookException(ErrorCode.Unavailable, "The lead has moved."));
        await PassAsync();
        await RespondAsync(2, 30);

        Assert.Equal([false, true, true], waits.Select(wait => wait.IsFaulted));
        Assert.Equal(30, await later[0]);
    });

    private async Task<int> AskAsync(IReadOnlyList<Position> positions, CancellationToken token)
    {
        var response = new Promise<int>(_scheduler);
        _requests.Add(([.. positions.Select(position => position.Offset.Value)], response));
        return await response.Task;
    }

    private async Task<Task<int>[]> BeginAsync(long[] offsets, CancellationToken token = default)
    {
        Task<int>[] waits = [.. offsets.Select(offset => _shared.AskAsync([new(default, new(offset))], token).AsTask())];
        await PassAsync();
        return waits;
    }

    private Task RespondAsync(int request, int response)
    {
        _requests[request].Response.TrySetResult(response);
        return PassAsync();
    }

    /// <summary>Simulated time passes only when all queued work has run.</summary>
    private Task PassAsync() => _scheduler.DelayAsync(TimeSpan.FromMilliseconds(1), _scheduler.Time);
}
