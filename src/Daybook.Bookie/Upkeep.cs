using Daybook.Bookie.Cluster;
using Daybook.Bookie.Serving;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Daybook.ZooKeeper;

namespace Daybook.Bookie;

/// <summary>The background work of a bookie: checks the disk, moves its registration, and drops deleted ledgers.</summary>
internal sealed class Upkeep : IAsyncDisposable
{
    private static readonly TimeSpan s_diskInterval = TimeSpan.FromSeconds(5);

    private readonly LedgerService _service;
    private readonly DiskSpace _disk;
    private readonly Registration? _registration;
    private readonly GarbageCollector? _garbage;
    private readonly bool _isInLimbo;
    private readonly Action<string> _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly Signal _failed;
    private readonly ConditionLog<string> _failing;
    private readonly Task _running;

    public Upkeep(
        LedgerService service, DiskSpace disk, Registration? registration, GarbageCollector? garbage, bool isInLimbo,
        TimeSpan garbageInterval,
        Action<string> log)
    {
        (_service, _disk, _registration, _garbage, _isInLimbo, _log) = (service, disk, registration, garbage, isInLimbo, log);
        _failed = new Signal(service.Scheduler);
        _failing = new ConditionLog<string>(service.Time);
        service.Failed = _failed.Raise;
        _running = Task.WhenAll(WatchDiskAsync(),
            garbage is null || garbageInterval == default ? Task.CompletedTask : CollectAsync(garbageInterval));
    }

    public async ValueTask DisposeAsync()
    {
        await _service.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private async Task WatchDiskAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var before = _service.Failure;
            await RepeatAsync("updating the registration", UpdateAsync).ConfigureAwait(false);
            using var interval = new CancellationTokenSource(s_diskInterval, _service.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(interval.Token, _stop.Token);
            await _failed.WaitForAsync(() => _service.Failure != before, either.Token).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task UpdateAsync()
    {
        var isReadOnly = _isInLimbo || _service.Failure is not null || _disk.IsLow();
        if (isReadOnly != _service.IsReadOnly)
            _log(isReadOnly ? "is read-only: too little space, or writing failed" : "accepts writes again");
        _service.IsReadOnly = isReadOnly;
        if (_registration is not null)
            await _registration.PutAsync(isReadOnly, _stop.Token).ConfigureAwait(false);
    }

    private async Task CollectAsync(TimeSpan interval)
    {
        while (!_stop.IsCancellationRequested)
        {
            await RepeatAsync("garbage collection", () => _garbage!.RunAsync(_stop.Token)).ConfigureAwait(false);
            await _service.Scheduler.DelayAsync(interval, _service.Time,
                _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Runs work that is repeated later, so that a failure does not stop the bookie.</summary>
    private async Task RepeatAsync(string what, Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            if (_failing.End(what, out var episode))
                _log($"{what} works again, after {episode.Count} failures");
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The bookie is stopping.
        }
        catch (Exception e) when (e is ZooKeeperException or DaybookException or IOException or ObjectDisposedException
            or UnauthorizedAccessException)
        {
            if (_failing.Observe(what, out _))
                _log($"{what} failed and will be retried: {e.Message}");
        }
    }
}
