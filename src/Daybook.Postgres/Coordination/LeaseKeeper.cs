using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Diagnostics;
using Daybook.Postgres.Store;
using Daybook.Scheduling;

namespace Daybook.Postgres.Coordination;

/// <summary>
/// Renews, acquires and releases all leases of a coordinator, with one statement per round. Each round states what the session holds and
/// wants, so the next one repairs a round that failed or is in doubt. Without leases and waiters it sends nothing.
/// </summary>
[Unsupervised("A lease that is not renewed expires, and its holder steps down.")]
internal sealed class LeaseKeeper : ITestifyingSession, IAsyncDisposable
{
    private static readonly Backoff s_polling = new(TimeSpan.FromMilliseconds(25), TimeSpan.FromSeconds(1));

    /// <summary>Timers are rounded, and a round that comes just before an expiry would be wasted.</summary>
    private static readonly TimeSpan s_timerSlack = TimeSpan.FromMilliseconds(10);

    private readonly StoreDatabase _database;
    private readonly PostgresOptions _options;
    private readonly LeaseTable _table;
    private readonly LocalLeases _leases;
    private readonly SessionWatch _watch;
    private readonly ConditionLog _failing;
    private readonly Signal _roundEnded;
    private readonly Task _running;

    /// <summary>The names that were ever asked for as revocable. They stay so for all callers, which is safe.</summary>
    private readonly ConcurrentDictionary<string, bool> _revocable = new();

    private Promise<bool> _wake;
    private long _started;
    private long _ended;
    private long _polls;
    private bool _hasSession;
    private volatile bool _closed;

    /// <summary>The leases that were valid when the server said that it was shutting down; null after a renewal.</summary>
    private volatile string[]? _validAtShutdown;

    internal LeaseKeeper(StoreDatabase database)
    {
        (_database, _options, _table) = (database, database.Options, new LeaseTable(database));
        _leases = new LocalLeases(NewLease);
        (_watch, _failing) = (new SessionWatch(_options.Time), new ConditionLog(_options.Time));
        (_roundEnded, _wake) = (new Signal(_options.Scheduler), new Promise<bool>(_options.Scheduler));
        database.Guard.Add(this);
        _running = RunAsync();
    }

    public Guid Id => _table.Session;

    public bool HasOnlyWaited => _leases.HasOnlyWaited;

    public string[] Valid => _leases.Valid();

    public string[] ValidAtShutdown => [.. _validAtShutdown?.Intersect(_leases.Plan().Held) ?? []];

    public long Beat => _table.AcknowledgedBeat;

    private TimeSpan RenewalInterval => _options.LeaseTime / 5;

    private DaybookException Closed => new(ErrorCode.Closed, $"The coordinator in the {_database} was closed.");

    internal void Advertise(string address) => _table.Process = RunningProcess.Here with { Address = address };

    public void NoteShutdown() => _validAtShutdown ??= _leases.Valid();

    /// <exception cref="DaybookException">The server has been unavailable for a lease time, or cannot be used.</exception>
    internal async Task<ILease> AcquireAsync(string name, bool isRevocable, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (isRevocable)
            _revocable[name] = true;
        var grant = new Promise<ILease>(_options.Scheduler);
        _leases.Enqueue(name, grant);
        if (_closed)
            grant.TrySetException(Closed);
        Volatile.Write(ref _polls, 0); // a lease that is being handed over is free within moments
        Wake();
        using var cancelling = cancellationToken.UnsafeRegister(
            static (grant, token) => ((Promise<ILease>)grant!).TrySetException(new OperationCanceledException(token)), grant);
        return await grant.Task.ConfigureAwait(false);
    }

    /// <summary>It renews more often meanwhile, because the other process probably challenges this one too.</summary>
    internal async Task<bool> RevokeAsync(string[] names, CancellationToken cancellationToken)
    {
        var isFree = await new LeaseRevocation(_database).RunAsync(names, Wake, cancellationToken).ConfigureAwait(false);
        if (isFree)
            Wake();
        return isFree;
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        _leases.FailWaiters(Closed);
        _leases.LoseAll();
        Wake();
        await _running.ConfigureAwait(false);
    }

    /// <summary>Waits for one attempt to release. If that fails, a later round releases the lease, or it expires.</summary>
    private async Task ReleaseAsync(PostgresLease lease)
    {
        if (!_leases.Remove(lease))
            return;
        var before = Interlocked.Read(ref _started);
        Wake();
        await _roundEnded.WaitForAsync(() => Interlocked.Read(ref _ended) > before || _failing.IsActive).ConfigureAwait(false);
    }

    private PostgresLease NewLease(LeaseRow row)
    {
        var lease = new PostgresLease(row.Name, row.Epoch, _options, ReleaseAsync);
        return _revocable.ContainsKey(row.Name) ? lease.MakeRevocable(JoinRoundAsync) : lease;
    }

    /// <summary>Waits for the round in flight, or starts one. After a failure, the next round keeps its time.</summary>
    private Task JoinRoundAsync()
    {
        var ended = Interlocked.Read(ref _ended);
        if (ended == Interlocked.Read(ref _started) && !_failing.IsActive)
            Wake();
        return _roundEnded.WaitForAsync(() => Interlocked.Read(ref _ended) > ended || _closed).AsTask();
    }

    /// <summary>Adds the marks of the revocable leases among some names.</summary>
    private string[] WithMarks(string[] names, IEnumerable<string> marked) =>
        [.. names, .. marked.Where(_revocable.ContainsKey).Select(name => LeaseRevocation.MarkOf(Id, name))];

    private void Wake() => Volatile.Read(ref _wake).TrySetResult(true);

    private async Task RunAsync()
    {
        await _options.Scheduler.YieldAsync().ConfigureAwait(false);
        while (!_closed)
        {
            var wake = new Promise<bool>(_options.Scheduler);
            Interlocked.Exchange(ref _wake, wake);
            var round = Interlocked.Increment(ref _started);
            var pause = await RoundAsync(_leases.Plan()).ConfigureAwait(false);
            EndRound(round);
            using var timer = _options.Time.CreateTimer(
                static wake => ((Promise<bool>)wake!).TrySetResult(true), wake, _closed ? TimeSpan.Zero : pause, Timeout.InfiniteTimeSpan);
            await wake.Task.ConfigureAwait(false);
        }
        _leases.LoseAll();
        if (!_failing.IsActive)
            await RoundAsync(([], [])).ConfigureAwait(false); // ends the session, even if a waiter has not been failed yet
        EndRound(long.MaxValue);
    }

    private void EndRound(long round)
    {
        Interlocked.Exchange(ref _ended, round);
        _roundEnded.Raise();
    }

    /// <returns>The time until the next round.</returns>
    private async Task<TimeSpan> RoundAsync((string[] Held, string[] Wanted) plan)
    {
        var (held, wanted) = plan;
        var needsSession = held.Length + wanted.Length > 0;
        if (!needsSession && !_hasSession)
            return Timeout.InfiniteTimeSpan;
        _hasSession = true;
        try
        {
            var isSettled = await RenewAsync(held, wanted).ConfigureAwait(false);
            (_hasSession, _validAtShutdown) = (needsSession, null);
            if (_failing.End(out var outage))
                _database.Logger.LeasesAvailable(outage.Duration);
            if (!isSettled)
                return TimeSpan.Zero;
        }
        catch (Exception error)
        {
            if (error is OperationCanceledException && !_failing.IsActive)
                _database.DropIdleConnections();
            Failed(wanted, error as DaybookException ?? new DaybookException(ErrorCode.Unavailable,
                $"The {_database} {_database.Pool.Watch.LockWait ?? $"did not renew leases within {_options.LeaseTime}: {error.Message}"}",
                error));
        }
        return _leases.Plan().Wanted.Length > 0 || _failing.IsActive ? NextPoll() : RenewalInterval;
    }

    private TimeSpan NextPoll()
    {
        var poll = s_polling.After((int)Math.Min(Interlocked.Increment(ref _polls), 64));
        TimeSpan[] limits = [poll, RenewalInterval, _watch.NextExpiry];
        return limits.Min() + s_timerSlack;
    }

    /// <returns>False if the session has acquired a lease that nobody waits for any more.</returns>
    private async Task<bool> RenewAsync(string[] held, string[] wanted)
    {
        using var limit = new CancellationTokenSource(_options.LeaseTime, _options.Time); // a later response would be of no use
        var sentAt = _options.Time.GetTimestamp();
        var rows = await _table.RenewAsync(WithMarks(held, held.Concat(wanted)), WithMarks(wanted, wanted), _watch.Expired, limit.Token)
            .ConfigureAwait(false);
        var own = Array.FindAll(rows, row => row.Holder.Id == _table.Session);
        _watch.Observe(rows.Except(own).Select(row => row.Holder));
        if (_leases.Confirm(own, sentAt) is > 0 and var lost)
            _database.Logger.LeasesLost(lost);
        var isSettled = true;
        if (own.Any(row => wanted.Contains(row.Name)))
            _database.Guard.DoubtIfWritten(); // a partition may be taken again, on data that was put back without a trace
        foreach (var row in own.Where(row => wanted.Contains(row.Name)))
            isSettled &= _leases.Grant(row, sentAt);
        return isSettled;
    }

    private void Failed(string[] wanted, DaybookException error)
    {
        _watch.Reset();
        if (_failing.Observe(out var outage))
            _database.Logger.LeasesUnavailable(error.Message);
        var reported = new DaybookException(error.Code, error.Message, error.InnerException);
        if (!error.IsTransient)
        {
            _leases.LoseAll();
            _leases.FailWaiters(reported);
        }
        else if (outage.Duration >= _options.LeaseTime)
        {
            _leases.FailWaiters(reported, wanted); // those that came later get an attempt of their own
        }
    }
}
