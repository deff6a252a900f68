using Daybook.Jobs;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Watching;

/// <summary>
/// Ends the transactions that dead processes of this book have left on the server. While some work of this process is slow, it shows the
/// others that the work is alive, and looks for transactions that nobody shows to be alive. Otherwise it sends nothing.
/// </summary>
/// <remarks>It uses the system's clock, because it keeps time with other processes and with the server.</remarks>
internal sealed partial class TransactionWatch(ConnectionPool pool, PoolPlan plan)
{
    /// <summary>A cancelled statement takes a moment to fail, and its error should still name the lock.</summary>
    private static readonly TimeSpan s_lockMemory = TimeSpan.FromSeconds(3);

    private readonly Lock _mutex = new();
    private readonly HashSet<WatchedWork> _work = [];
    private readonly Random _tickets = Scheduler.ThreadPool.NewRandom(); // never seeded: processes must differ
    private readonly Suspects _suspects = new(plan.Patience);
    private readonly ActivitySurvey _survey = new(plan.Schemas, plan.Patience);
    private readonly TimeSpan _slow = TimeSpan.FromSeconds(Math.Clamp(plan.Patience.TotalSeconds / 5, 0.25, 1));
    private volatile Tuple<string, long>? _lockHolders;
    private Job? _job;
    private long? _claimedAt;
    private bool _isRunning;
    private bool _isStarting;
    private bool _isRequested;

    internal JobSupervisor Jobs { get; } = new(plan.Scheduler, TimeProvider.System, plan.Logger);

    internal ILogger Logger { get; set; } = plan.Logger;

    /// <summary>Why a statement of this book is not finishing, to follow the database's name; null if none waits for a lock.</summary>
    internal string? LockWait => _lockHolders is (var holders, var at) && TimeProvider.System.GetElapsedTime(at) < s_lockMemory
        ? $"is reachable, but a statement is waiting for a lock held by {holders}. The book continues when that transaction ends"
        : null;

    /// <summary>Why a statement got no response, to follow the database's name.</summary>
    internal string CauseOf(Exception error) => error switch
    {
        TimeoutException or { InnerException: TimeoutException } when LockWait is { } lockWait => lockWait,
        PoolBusyException => error.Message,
        _ => ClientErrors.CauseOf(error),
    };

    /// <summary>Starts watching work. Transactions on its connection can then be marked.</summary>
    internal WatchedWork Begin(NpgsqlConnection connection, string schema, CancellationToken wanted)
    {
        var work = Begin(schema, wanted);
        TransactionMarks.Assign(connection, work);
        return work;
    }

    /// <summary>Starts watching a statement that needs no mark, because it is sent whole.</summary>
    internal WatchedWork Begin(string schema, CancellationToken wanted)
    {
        lock (_mutex)
        {
            var work = new WatchedWork(this, schema, _tickets.Next(1, int.MaxValue), wanted);
            _work.Add(work);
            Start();
            return work;
        }
    }

    internal void End(WatchedWork work)
    {
        lock (_mutex)
            _work.Remove(work);
    }

    /// <summary>Notes that this process takes a consumer over. For a while, it then waits only as long as a revocation does.</summary>
    internal void NoteClaim()
    {
        lock (_mutex)
            _claimedAt = TimeProvider.System.GetTimestamp();
    }

    /// <summary>Looks although nothing is slow, for a statement that skips locked rows.</summary>
    internal void Request()
    {
        lock (_mutex)
        {
            _isRequested = true;
            Start();
        }
    }

    /// <summary>Ends the job until the pool is held again.</summary>
    internal void Stop()
    {
        lock (_mutex)
        {
            _job?.Stop();
            (_job, _isRunning) = (null, false);
        }
    }

    private void Start()
    {
        if (_isRunning || !pool.IsHeld)
            return;
        _isRunning = _isStarting = true;
        _job ??= Jobs.Start(
            new("postgres-transactions")
            {
                Instance = plan.Schemas.All[0], First = NextRun.WhenWoken, Backoff = new(ActivitySurvey.Beat, ActivitySurvey.Beat),
                LogFailure = Failed,
            },
            StepAsync);
        _job.Wake();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isStarting, false))
            return NextRun.After(ActivitySurvey.Beat); // so that quick statements do not wake it one by one
        if (!TryPlan(out var tickets))
            return NextRun.WhenWoken;
        if (tickets is null)
        {
            _suspects.Clear();
            return NextRun.After(ActivitySurvey.Beat);
        }
        job.Progress.Begin("looking for abandoned transactions");
        await LookAsync(tickets).ConfigureAwait(false);
        return NextRun.Now; // the server has waited for a beat
    }

    /// <param name="tickets">The slow work that is still wanted; null if there is no reason to look.</param>
    /// <returns>False if there is nothing left to watch.</returns>
    private bool TryPlan(out int[]? tickets)
    {
        lock (_mutex)
        {
            var slow = _work.Where(work => work.Age >= _slow).ToList();
            var looks = slow.Count > 0 || _isRequested || _suspects.ArePending;
            tickets = looks ? [.. slow.Where(work => work.IsWanted).Select(work => work.Ticket)] : null;
            _isRequested = false;
            return _isRunning = pool.IsHeld && (looks || _work.Count > 0);
        }
    }

    private async Task LookAsync(int[] tickets)
    {
        try
        {
            await using var connection = await pool.OpenAsync(ConnectionUse.Dedicated, CancellationToken.None).ConfigureAwait(false);
            var (found, holders) = await _survey.RunAsync(connection, tickets).ConfigureAwait(false);
            if (holders is not null)
                _lockHolders = new(holders, TimeProvider.System.GetTimestamp());
            var patience = PatienceNow();
            foreach (var abandoned in _suspects.Observe(found, patience))
            {
                if (await _survey.TerminateAsync(connection, abandoned).ConfigureAwait(false))
                    LogEnded(Logger, abandoned.Backend, pool.ToString(), patience);
            }
        }
        catch (Exception error)
        {
            _suspects.Clear();
            if (error is NpgsqlException { InnerException: TimeoutException })
                pool.Clear();
            throw;
        }
    }

    /// <summary>What blocks a process just after a claim most likely belongs to the owner that it has replaced.</summary>
    private TimeSpan PatienceNow()
    {
        lock (_mutex)
        {
            return _claimedAt is { } at && TimeProvider.System.GetElapsedTime(at) < 2 * plan.Patience
                ? new[] { RevocationTime.For(plan.Patience), plan.Patience }.Min()
                : plan.Patience;
        }
    }

    /// <summary>An outage is reported by the work that it stops.</summary>
    private void Failed(Exception error)
    {
        if (error is PostgresException { IsTransient: false } refused)
            LogCannotEnd(Logger, pool.ToString(), refused.MessageText);
        else if (error is not NpgsqlException && !ClientErrors.IsOfNetwork(error))
            LogCannotEnd(Logger, pool.ToString(), error.Message);
    }

    [LoggerMessage(1430, LogLevel.Warning,
        "Ended the transaction of backend {Backend} in the database {Database}, because its process gave no sign of life for {Patience}")]
    private static partial void LogEnded(ILogger logger, int backend, string database, TimeSpan patience);

    [LoggerMessage(1431, LogLevel.Warning, "Abandoned transactions in the database {Database} cannot be ended: {Reason}")]
    private static partial void LogCannotEnd(ILogger logger, string database, string reason);
}
