using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>
/// Polls the open ledgers while a reader waits: quickly after a change, and once a second when nothing happens. Appends send no NOTIFY,
/// because that serializes all commits of the server, and LISTEN does not work through a pooler.
/// </summary>
internal sealed class LedgerTail(KnownLedgers known, Scheduler scheduler, TimeProvider time, CancellationToken closing)
{
    private static readonly Backoff s_pause = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    private readonly Lock _lock = new();
    private int _waiting;
    private bool _isPolling;
    private int _quietPolls;

    /// <inheritdoc cref="ILedgerReader.WaitAsync"/>
    public async ValueTask<bool> WaitAsync(LedgerState ledger, EntryId entry, CancellationToken cancellationToken)
    {
        var wait = ledger.WaitAsync(entry, cancellationToken);
        if (wait.IsCompleted)
            return await wait.ConfigureAwait(false);
        if (Enter())
            _ = PollAsync();
        try
        {
            return await wait.ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
                _waiting--;
        }
    }

    /// <returns>Whether the caller must start the polling.</returns>
    private bool Enter()
    {
        lock (_lock)
        {
            _waiting++;
            return !_isPolling && (_isPolling = true);
        }
    }

    private bool IsWanted()
    {
        lock (_lock)
            return _isPolling = _waiting > 0;
    }

    private async Task PollAsync()
    {
        do
        {
            var pause = s_pause.After(_quietPolls + 1);
            await scheduler.DelayAsync(pause, time, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _quietPolls = await TryRefreshAsync().ConfigureAwait(false) ? 0 : Math.Min(_quietPolls + 1, 64);
            await scheduler.YieldAsync().ConfigureAwait(false); // after closing, nothing above waits
        }
        while (IsWanted());
    }

    /// <summary>Readers keep waiting through an outage. Any other failure is theirs to handle.</summary>
    private async ValueTask<bool> TryRefreshAsync()
    {
        try
        {
            closing.ThrowIfCancellationRequested();
            return await known.RefreshAsync(closing).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (LedgerFailures.From(e, closing) is { IsTransient: false } error)
                known.Interrupt(error);
            return false;
        }
    }
}
