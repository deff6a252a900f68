using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Projections;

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
    private readonly JobSupervisor _jobs;
    private readonly ITimer _timer;
    private readonly CancellationToken _stop;
    private readonly Job _sending;
    private readonly Job _ending;
    private readonly IDisposable _listed;
    private int _readFailures;
    private int _recordFailures;
    private DateTimeOffset _next = DateTimeOffset.MinValue;
    private volatile string? _readError;
    private volatile string? _recordError;

    public PartitionTimers(TimerContext context)
    {
        (_time, _jobs, _stop) = (context.Time, context.Run.Context.Jobs, context.Run.Ending);
        var limits = new TimerLimits(() => context.Book.PartitionShares.TimerBytes);
        (_sends, _trouble) = (new TimerSends(limits, _time, context.Scheduler, () => _ending!.Wake()), new TimerTrouble(context));
        _listed = context.Book.MemoryAccount.AddCache("due-timers", () => limits.Bytes, () => _sends.Bytes);
        _timer = _time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        var (sender, ends) = (new TimerSender(_sends, context, Expect), new TimerEnds(_sends, context));
        _due = new DueTimers(_sends, sender, context);
        // Cancelling a step cancels no command. The status shows failures, and the supervisor logs those that last.
        var options = RunnerJob.OptionsOf("timers", context.Feed.Partition, context.Run.Context.Options) with
        {
            First = NextRun.WhenWoken, CancelsHungSteps = true, LogFailure = static _ => { },
        };
        _ending = _jobs.Start(
            options with { Backoff = new(TimerSends.Pauses.After(1), TimerSends.Pauses.After(4)) },
            (job, stop) => EndAsync(sender, ends, job, stop), _stop);
        _sending = _jobs.Start(
            options with { Name = "timer-queue", Backoff = TimerSends.Pauses, HasWork = () => Left() <= TimeSpan.Zero }, SendAsync, _stop);
        (_tenants = context.Book.Tenants).Changed += TenantsChanged;
        Look();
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

    /// <summary>Waits until the timers that are known to be due were sent, and their ends are recorded.</summary>
    public ValueTask IdleAsync(CancellationToken cancellationToken) =>
        _jobs.IdleAsync(job => job == _sending || job == _ending, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _tenants.Changed -= TenantsChanged;
        _listed.Dispose();
        await _sending.DisposeAsync().ConfigureAwait(false);
        await _ending.DisposeAsync().ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Reads the queue. <see cref="TimerSender"/> deals with the errors of single commands.</summary>
    private async ValueTask<NextRun> SendAsync(Job job, CancellationToken stop)
    {
        if (_readFailures == 0 && Left() > TimeSpan.Zero)
            return NextRun.WhenWoken;
        job.Progress.Begin("reading the pending timers");
        lock (_lock)
            _next = DateTimeOffset.MaxValue;
        try
        {
            Expect(await _due.SendAsync(job.Progress, stop).ConfigureAwait(false));
            (_readFailures, _readError) = (0, null);
            return NextRun.WhenWoken;
        }
        catch (Exception e) when (!_stop.IsCancellationRequested)
        {
            _readError = TimerTrouble.Of(e, ++_readFailures) is { } why ? $"The pending timers cannot be read: {why}" : null;
            throw;
        }
        finally
        {
            _trouble.Report(() => Trouble);
            _ending.Wake(); // a failing timer may have ended elsewhere
        }
    }

    /// <summary>Records the ends of timers. One command that hangs or fails blocks the job, however many others succeed.</summary>
    private async ValueTask<NextRun> EndAsync(TimerSender sender, TimerEnds ends, Job job, CancellationToken stop)
    {
        job.Progress.Begin("sending the commands of timers");
        var finished = await _sends.NextFinishedAsync(stop).ConfigureAwait(false);
        sender.KeepGoing();
        Look(); // the clock may have been set while the commands ran
        var error = await ends.RecordAsync(finished, stop).ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
        _recordFailures = error is null ? 0 : _recordFailures + 1;
        _recordError = error is not null && TimerTrouble.Of(error, _recordFailures) is { } why
            ? $"Completed timers cannot be recorded: {why}" : null;
        var next = _sends.IsBusy ? NextRun.Now : NextRun.WhenWoken; // first, so that the last command's failure is seen below
        _trouble.Report(() => Trouble);
        return error is not null ? throw error : _sends.Trouble is { } reason ? NextRun.Blocked(reason, next.Delay) : next;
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
            _sending.RunNow();
    }
}
