using Daybook.Jobs;
using Daybook.Postgres.Store;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres.Ledgers;

/// <summary>Removes the entries of deleted ledgers in the background, in short transactions. The database lists what is left, so the next
/// deletion in any process finishes what an exit interrupted.</summary>
internal sealed partial class LedgerPurge
{
    private const int SliceRows = 2000;
    private const int SliceBytes = 8 * 1024 * 1024;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly StoreDatabase _database;
    private readonly string _sql;
    private readonly Job _job;

    public LedgerPurge(StoreDatabase database, JobSupervisor jobs, CancellationToken closing)
    {
        (_database, _sql) = (database, $"select {database.Schema}.purge_entries({SliceRows}, {SliceBytes})");
        _job = jobs.Start(
            new("postgres-purge") { First = NextRun.WhenWoken, LogFailure = error => LogFailed(database.Logger, error) },
            async (_, token) => await RemoveSliceAsync(token).ConfigureAwait(false) ? NextRun.Now : NextRun.WhenWoken, closing);
    }

    public void Request() => _job.Wake();

    /// <summary>Removes the entries of the ledgers that are deleted by now. It also waits for those that another purge has locked.
    /// </summary>
    public async ValueTask FinishAsync(CancellationToken cancellationToken)
    {
        var left = $"select exists (select from {_database.Schema}.deleted_ledgers)";
        while (true)
        {
            while (await RemoveSliceAsync(cancellationToken).ConfigureAwait(false))
                Job.Heartbeat();
            if (await _database.WriteAsync(left, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false) is [false])
                return;
            await _database.Options.Scheduler.DelayAsync(s_pause, _database.Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Whether there may be more.</returns>
    private async ValueTask<bool> RemoveSliceAsync(CancellationToken cancellationToken)
    {
        var slice = new Statement<bool>(_sql, row => row.GetBoolean(0)) { Writes = true, IsLong = true };
        return await _database.RunAsync(slice, _ => null, cancellationToken).ConfigureAwait(false) is [true];
    }

    [LoggerMessage(1402, LogLevel.Warning, "The entries of deleted ledgers could not be removed; retrying")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
