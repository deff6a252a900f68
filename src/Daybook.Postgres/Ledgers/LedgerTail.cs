using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>
/// Polls the open ledgers while a reader waits: quickly after a change, and once a second when nothing happens. Appends send no NOTIFY,
/// because that serializes all commits of the server, and LISTEN does not work through a pooler.
/// </summary>
internal sealed class LedgerTail
{
    private static readonly Backoff s_pause = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    private readonly Lock _lock = new();
    private readonly KnownLedgers _known;
    private readonly CancellationToken _closing;
    private readonly Job _job;
    private int _waiting;
    private bool _isPolling;
    private bool _hasPaused;
    private int _quietPolls;

    public LedgerTail(KnownLedgers known, JobSupervisor jobs, CancellationToken closing)
    {
        (_known, _closing) = (known, closing);
        _job = jobs.Start(new("postgres-tail") { First = NextRun.WhenWoken, Backoff = s_pause }, PollAsync, closing);
    }

    /// <inheritdoc cref="ILedgerReader.WaitAsync"/>
    public async ValueTask<bool> WaitAsync(LedgerState ledger, EntryId entry, CancellationToken cancellationToken)
    {
        var wait = ledger.WaitAsync(entry, cancellationToken);
        if (wait.IsCompleted)
            return await wait.ConfigureAwait(false);
        if (Enter())
            _job.Wake();
        if (_closing.IsCancellationRequested)
            _known.Interrupt(LedgerFailures.Closed());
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

    /// <summary>Readers keep waiting through an outage. Any other failure is theirs to handle.</summary>
    private async ValueTask<NextRun> PollAsync(Job job, CancellationToken cancellationToken)
    {
        try
        {
            if (_hasPaused)
                _quietPolls = await _known.RefreshAsync(cancellationToken).ConfigureAwait(false) ? 0 : Math.Min(_quietPolls + 1, 64);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            if (LedgerFailures.From(e, _closing) is { IsTransient: false } error)
                _known.Interrupt(error);
            throw;
        }
        finally
        {
            _hasPaused = IsWanted();
        }
        return _hasPaused ? NextRun.After(s_pause.After(_quietPolls + 1)) : NextRun.WhenWoken;
    }
}
