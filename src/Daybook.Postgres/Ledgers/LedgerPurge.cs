using Daybook.Postgres.Store;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres.Ledgers;

/// <summary>Removes the entries of deleted ledgers in the background, in short transactions. The database lists what is left, so the next
/// deletion in any process finishes what a failure or an exit interrupted.</summary>
internal sealed partial class LedgerPurge(StoreDatabase database, CancellationToken closing)
{
    private const int SliceRows = 2000;
    private const int SliceBytes = 8 * 1024 * 1024;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly string _sql = $"select {database.Schema}.purge_entries({SliceRows}, {SliceBytes})";
    private bool _isRequested;
    private bool _isRunning;

    public void Request()
    {
        lock (_lock)
        {
            _isRequested = true;
            if (_isRunning)
                return;
            _isRunning = true;
        }
        _ = RunAsync();
    }

    /// <summary>Removes the entries of the ledgers that are deleted by now. It also waits for those that another purge has locked.
    /// </summary>
    public async ValueTask FinishAsync(CancellationToken cancellationToken)
    {
        var left = $"select exists (select from {database.Schema}.deleted_ledgers)";
        while (true)
        {
            await RemoveAsync(cancellationToken).ConfigureAwait(false);
            if (await database.WriteAsync(left, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false) is [false])
                return;
            await database.Options.Scheduler.DelayAsync(s_pause, database.Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask RemoveAsync(CancellationToken cancellationToken)
    {
        var slice = new Statement<bool>(_sql, row => row.GetBoolean(0)) { Writes = true, IsLong = true };
        while (await database.RunAsync(slice, _ => null, cancellationToken).ConfigureAwait(false) is [true])
            cancellationToken.ThrowIfCancellationRequested();
    }

    private bool TakeRequest()
    {
        lock (_lock)
        {
            (_isRunning, _isRequested) = (_isRequested, false);
            return _isRunning;
        }
    }

    private async Task RunAsync()
    {
        await database.Options.Scheduler.YieldAsync().ConfigureAwait(false);
        while (TakeRequest())
        {
            try
            {
                await RemoveAsync(closing).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!closing.IsCancellationRequested)
                    LogFailed(database.Logger, e);
            }
        }
    }

    [LoggerMessage(1402, LogLevel.Warning, "The entries of deleted ledgers could not be removed; the next deletion tries again")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
