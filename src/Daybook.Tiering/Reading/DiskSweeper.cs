using Daybook.Scheduling;
using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Reading;

/// <summary>Removes the objects of deleted ledgers from a disk tier. Only the process that deletes a ledger learns of that, so the others
/// compare their objects with the book's records at intervals.</summary>
internal sealed class DiskSweeper : IAsyncDisposable
{
    private static readonly TimeSpan s_every = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _closing = new();
    private readonly DiskTier _disk;
    private readonly LedgerCopies _copies;
    private readonly Scheduler _scheduler;
    private readonly Task _running;

    public DiskSweeper(DiskTier disk, LedgerCopies copies, Scheduler scheduler, TimeProvider time)
    {
        (_disk, _copies, _scheduler) = (disk, copies, scheduler);
        _running = RunAsync(time, _closing.Token);
    }

    public async ValueTask SweepAsync(CancellationToken cancellationToken)
    {
        if (await _disk.ListAsync(cancellationToken).ConfigureAwait(false) is not [_, ..] names)
            return;
        var ledgers = await _copies.Records.ListAsync(cancellationToken).ConfigureAwait(false);
        var kept = ledgers.Select(ledger => ledger.ToString()).ToHashSet(StringComparer.Ordinal);
        foreach (var name in names.Where(name => name.Split('/') is [_, var ledger, _, _] && !kept.Contains(ledger)))
            _disk.Forget(name);
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
    }

    private async Task RunAsync(TimeProvider time, CancellationToken closing)
    {
        while (true)
        {
            await _scheduler.DelayAsync(s_every, time, closing).ConfigureAwait(false);
            await SweepAsync(closing).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the next one tries again
        }
    }
}
