using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Waits for the next timer of a partition, has those sent that are due, and records their ends. Neither waits for a slow
/// command.</summary>
internal sealed class PartitionTimers : IAsyncDisposable
{
    /// <summary>How often the clock is looked at while it is not time yet: it may have been set.</summary>
    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly TimerSends _sends;
    private readonly DueTimers _due;
    private readonly ClosedTenants _tenants;
    private readonly TimerTrouble _trouble;
    private readonly TimeProvider _time;
    private readonly Scheduler _scheduler;
    private readonly Signal _changed;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _sending;
    private readonly Task _ending;
    private DateTimeOffset _next = DateTimeOffset.MinValue;
    private volatile string? _readError;
    private volatile string? _recordError;

    public PartitionTimers(TimerContext context)
    {
        (_time, _scheduler, _changed) = (context.Time, context.Scheduler, new Signal(context.Scheduler));
        (_sends, _trouble) = (new TimerSends(_time, _scheduler), new TimerTrouble(context));
        _timer = _time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        var sender = new TimerSender(_sends, context, Expect);
        _due = new DueTimers(_sends, sender, context);
        (_tenants = context.Book.Tenants).Changed += TenantsChanged;
        _sending = SendAsync(_stop.Token);
        _ending = EndAsync(sender, new TimerEnds(_sends, context), _stop.Token);
    }

    /// <summary>Why timers are late; null when none is known to be.</summary>
    public string? Trouble => _readError ?? _recordError ?? _sends.Trouble;

    /// <inheritdoc cref="TimerTrouble.Lasting"/>
    public TimeSpan LateFor => _trouble.Lasting;

    /// <inheritdoc cref="TimerSends.IsSending"/>
    public bool IsSending(string tenant) => _sends.IsSending(tenant);

    /// <summary>Whether a timer waits for its tenant to be resumed.</summary>
    public bool Holds(TimerRow row) => _tenants.IsSuspended(row.Command?.Scope());

    /// <summary>The queue has a new timer, or gets it before it is read next.</summary>
    public void Scheduled(DateTimeOffset at)
    {
        _due.Held.Reconsider(at);
        Expect(at);
    }

    /// <summary>Has the queue read at a time, if nothing is expected earlier.</summary>
    public void Expect(DateTimeOffset at)
    {
        lock (_lock)
        {
            if (at >= _next || _stop.IsCancellationRequested)
                return;
            _next = at;
        }
        Look();
    }

    /// <summary>The table has lost commits: has the queue read again once it has caught up.</summary>
    public void RolledBack()
    {
        _due.RolledBack();
        Scheduled(DateTimeOffset.MinValue);
    }

    public async ValueTask DisposeAsync()
    {
        _tenants.Changed -= TenantsChanged;
        await _scheduler.CancelAsync(_stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _sending.ConfigureAwait(false);
        await _ending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _timer.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>Never throws. What fails here is tried again; <see cref="TimerSender"/> deals with the errors of single commands.</summary>
    private async Task SendAsync(CancellationToken stop)
    {
        await _scheduler.YieldAsync().ConfigureAwait(false);
        for (var failures = 0; !stop.IsCancellationRequested;)
        {
            try
            {
                await _changed.WaitForAsync(() => Left() <= TimeSpan.Zero, stop).ConfigureAwait(false);
                lock (_lock)
                    _next = DateTimeOffset.MaxValue;
                Expect(await _due.SendAsync(stop).ConfigureAwait(false));
                (failures, _readError) = (0, null);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                _readError = TimerTrouble.Of(e, ++failures) is { } why ? $"The pending timers cannot be read: {why}" : null;
                Expect(_time.GetUtcNow() + TimerSends.PauseAfter(failures));
            }
            _trouble.Report(() => Trouble);
        }
    }

    /// <summary>Records the ends of timers and watches the commands in flight, until it is cancelled.</summary>
    private async Task EndAsync(TimerSender sender, TimerEnds ends, CancellationToken stop)
    {
        await _scheduler.YieldAsync().ConfigureAwait(false);
        for (var failures = 0; ;)
        {
            var finished = await _sends.NextFinishedAsync(stop).ConfigureAwait(false);
            sender.KeepGoing(stop);
            Look(); // the clock may have been set while the commands ran
            var error = await ends.RecordAsync(finished, stop).ConfigureAwait(false);
            stop.ThrowIfCancellationRequested();
            failures = error is null ? 0 : failures + 1;
            _recordError = error is not null && TimerTrouble.Of(error, failures) is { } why
                ? $"Completed timers cannot be recorded: {why}" : null;
            _trouble.Report(() => Trouble);
            if (failures > 0)
                await _scheduler.DelayAsync(TimerSends.PauseAfter(Math.Min(failures, 4)), _time, stop).ConfigureAwait(false);
        }
    }

    private void TenantsChanged() => Scheduled(DateTimeOffset.MinValue);

    private TimeSpan Left()
    {
        lock (_lock)
            return _next == DateTimeOffset.MaxValue ? TimeSpan.MaxValue : _next - _time.GetUtcNow();
    }

    private void Look()
    {
        bool isDue;
        lock (_lock) // another thread may expect an earlier time, and its timer must not be put off
        {
            if (Left() is var left && left > TimeSpan.Zero && left != TimeSpan.MaxValue)
                _timer.Change(left < s_look ? left : s_look, Timeout.InfiniteTimeSpan);
            isDue = Left() <= TimeSpan.Zero; // also when the clock was moved before the timer was set
        }
        if (isDue)
            _changed.Raise();
    }
}
