using Daybook.Core.Partition;
using Daybook.Scheduling;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.CommandIds;

public sealed class FilterLoaderTests
{
    private readonly ManualTime _time = new();
    private readonly TaskCompletionSource<bool> _slow = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FilterLoader _loader;
    private int _loads;

    public FilterLoaderTests() => _loader = new FilterLoader(Scheduler.ThreadPool, _time);

    [Fact]
    public async Task Only_a_large_filter_waits_for_a_replay()
    {
        var replay = ReplaySlowlyAsync();
        var large = LoadAsync(FilterLoader.LargeBytes);
        Assert.Equal(1, await LoadAsync(FilterLoader.LargeBytes - 1));
        _slow.SetResult(true);
        Assert.Equal(2, await large);
        await replay;
    }

    [Fact]
    public async Task Slow_replay_delays_filters_only_once()
    {
        var replay = ReplaySlowlyAsync();
        var first = LoadAsync(FilterLoader.LargeBytes);
        _time.Advance(FilterLoader.MostDelay);
        Assert.Equal(1, await first);
        Assert.Equal(2, await LoadAsync(FilterLoader.LargeBytes));
        Assert.False(replay.IsCompleted);
    }

    [Fact]
    public async Task Replay_that_failed_delays_nothing()
    {
        _slow.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(ReplaySlowlyAsync);
        Assert.Equal(1, await LoadAsync(FilterLoader.LargeBytes));
    }

    [Fact]
    public async Task Large_filters_are_loaded_one_at_a_time()
    {
        var first = _loader.LoadAsync(FilterLoader.LargeBytes, _ => new ValueTask<bool>(_slow.Task), default).AsTask();
        var second = LoadAsync(FilterLoader.LargeBytes);
        Assert.Equal(0, _loads);
        _slow.SetResult(true);
        Assert.Equal(1, await second);
        await first;
    }

    [Fact]
    public async Task Owner_that_ends_stops_waiting()
    {
        using var ended = new CancellationTokenSource();
        _ = ReplaySlowlyAsync();
        var load = LoadAsync(FilterLoader.LargeBytes, ended.Token);
        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => load);
        Assert.Equal(0, _loads);
    }

    private Task<bool> ReplaySlowlyAsync() => _loader.ReplayAsync(() => new ValueTask<bool>(_slow.Task)).AsTask();

    /// <returns>How many loads have run, including this one.</returns>
    private Task<int> LoadAsync(int bytes, CancellationToken cancellationToken = default) =>
        _loader.LoadAsync(bytes, _ => new ValueTask<int>(Interlocked.Increment(ref _loads)), cancellationToken).AsTask();
}
