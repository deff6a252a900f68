using Daybook.Postgres.Pooling;
using Daybook.Postgres.Store;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Ledgers;

/// <summary>Commits groups on a dedicated connection, one at a time. The statement is idempotent, so after a lost connection or an
/// unconfirmed commit it is repeated until the timeout. A repetition that succeeds proves the group durable, whichever attempt stored
/// it.</summary>
internal sealed partial class GroupCommitter(StoreDatabase database, KnownLedgers known, CancellationToken closing)
{
    private static readonly Backoff s_pause = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(250));

    private readonly StoreConnection _connection = database.NewConnection();
    private readonly StoreConnection _pooled = database.NewConnection(ConnectionUse.Store);
    private readonly string _sql = $"select {ServerFacts.Guard(database.Schema, 12)} " +
        $"from {database.Schema}.append_entries($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)";

    /// <summary>Set when a ledger lacks acknowledged entries on a server that passes the checks. Nothing may be written then.</summary>
    public DaybookException? Loss { get; private set; }

    /// <summary>Never throws.</summary>
    /// <returns>Null if the group is durable. Otherwise the error, which is an <see cref="InDoubtException"/> if it may be.</returns>
    public async ValueTask<DaybookException?> CommitAsync(AppendGroup group)
    {
        var (time, isInDoubt) = (database.Options.Time, false);
        var connection = group.Appends.All(static append => append.Writer.IsTrial) ? _pooled : _connection;
        var started = time.GetTimestamp();
        DaybookException? fullDisk = null; // a server whose WAL has no room says so once, and then stops
        for (var failures = 1; ; failures++)
        {
            DaybookException error;
            try
            {
                var statement = new Statement<bool>(_sql, static _ => true, group.ToArguments()) { Writes = true, CallsGuard = true };
                await connection.RunAsync(statement, _ => group.LastEntry(), closing).ConfigureAwait(false);
                return null;
            }
            catch (Exception e)
            {
                error = LedgerFailures.From(e, closing);
                isInDoubt |= e is InDoubtException or not DaybookException;
            }
            group.AbandonCopy();
            fullDisk = StoreErrors.IsDiskFull(error) ? error : fullDisk;
            if (!error.IsTransient || time.GetElapsedTime(started) >= database.Options.Timeout)
                return await GiveUpAsync(error.IsTransient ? fullDisk ?? error : error, isInDoubt).ConfigureAwait(false);
            if (failures == 1)
                LogRetrying(database.Logger, error);
            await database.Options.Scheduler.DelayAsync(s_pause.After(failures), time, closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async ValueTask<DaybookException> GiveUpAsync(DaybookException error, bool isInDoubt)
    {
        database.Guard.DoubtIfWritten();
        var cause = (error.InnerException as PostgresException)?.SqlState switch
        {
            LedgerTables.Ended => await FindEndedLedgersAsync().ConfigureAwait(false),
            LedgerTables.Regressed => await ExplainLossAsync(error).ConfigureAwait(false),
            _ => error,
        };
        if (!closing.IsCancellationRequested)
            LogFailed(database.Logger, cause);
        return isInDoubt && cause is not InDoubtException ? LedgerFailures.InDoubt(cause) : cause;
    }

    /// <summary>The statement fails before its guard, so only a check can tell which server lacks the entries, and record that.</summary>
    private async ValueTask<DaybookException> ExplainLossAsync(DaybookException regressed)
    {
        try
        {
            database.DropIdleConnections();
            await database.VerifyAsync(closing).ConfigureAwait(false);
            return Loss = LedgerFailures.EntriesLost(database, regressed);
        }
        catch (Exception e)
        {
            return LedgerFailures.From(e, closing);
        }
    }

    /// <summary>Reads which ledgers have ended, so that their writers report it.</summary>
    /// <returns>The error for the other writers.</returns>
    private async ValueTask<DaybookException> FindEndedLedgersAsync()
    {
        try
        {
            await known.RefreshAsync(closing).ConfigureAwait(false);
            return LedgerFailures.OrderBroken(database, null);
        }
        catch (Exception e)
        {
            return LedgerFailures.OrderBroken(database, e);
        }
    }

    [LoggerMessage(1400, LogLevel.Warning, "A commit of ledger entries failed and is being retried")]
    private static partial void LogRetrying(ILogger logger, Exception failure);

    [LoggerMessage(1401, LogLevel.Error, "A commit of ledger entries failed; all open writers of this process have stopped")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
