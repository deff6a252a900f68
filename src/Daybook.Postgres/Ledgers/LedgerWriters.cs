using System.Collections.Concurrent;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>The writers of this process, and the lane that new ones join. A lane that has failed is replaced, so the store outlives any
/// outage, and a fence from another process.</summary>
internal sealed class LedgerWriters(GroupCommitter committer, LedgerChanges changes, KnownLedgers known, PostgresOptions options)
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<LedgerId, PostgresLedgerWriter> _writers = new();
    private readonly Signal _released = new(options.Scheduler);
    private AppendLane _lane = new(committer, options.Scheduler, options.Linger);

    public bool HasAny => _writers.Any(static each => !each.Value.IsTrial);

    /// <param name="insert">Creates the ledger's row.</param>
    /// <param name="isRelocated"><see cref="PostgresLedgerWriter.IsRelocated"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<ILedgerWriter> CreateAsync(Func<Task<LedgerRow>> insert, bool isRelocated, CancellationToken cancellationToken)
    {
        var lane = await WorkingLaneAsync(cancellationToken).ConfigureAwait(false);
        var row = await insert().ConfigureAwait(false);
        return _writers[row.Id] = new PostgresLedgerWriter(known.Update(row), lane, this, options.Scheduler) { IsRelocated = isRelocated };
    }

    /// <summary>Stops the writer of a ledger, if it is in this process, and waits for what it has accepted. A fence or a deletion that
    /// follows then rejects no accepted append, and the lane survives.</summary>
    public async ValueTask StopAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (!_writers.TryGetValue(ledger, out var writer))
            return;
        var settled = writer.ReleaseAsync(LedgerErrors.Fenced);
        _released.Raise();
        await settled.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public void MarkDeleted(LedgerId ledger)
    {
        if (_writers.TryRemove(ledger, out var writer))
            writer.MarkDeleted();
    }

    public async ValueTask CloseAsync(PostgresLedgerWriter writer, CancellationToken cancellationToken)
    {
        known.Update(await changes.CloseAsync(writer.Id, writer.Token, cancellationToken).ConfigureAwait(false)
            ?? throw LedgerErrors.NoSuchLedger(writer.Id));
        _writers.TryRemove(KeyValuePair.Create(writer.Id, writer));
    }

    /// <summary>Forgets a released writer once its appends have settled.</summary>
    public async Task ForgetAsync(PostgresLedgerWriter writer, Task settled)
    {
        _released.Raise();
        await settled.ConfigureAwait(false);
        _writers.TryRemove(KeyValuePair.Create(writer.Id, writer));
    }

    private async ValueTask<AppendLane> WorkingLaneAsync(CancellationToken cancellationToken)
    {
        if (TryGetLane() is { } working)
            return working;
        using var timeout = new CancellationTokenSource(options.Timeout, options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            AppendLane? lane = null;
            await _released.WaitForAsync(() => (lane = TryGetLane()) is not null, either.Token).ConfigureAwait(false);
            return lane!;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw LedgerFailures.WritersNotReleased(_lane.Failure);
        }
    }

    private AppendLane? TryGetLane()
    {
        lock (_lock)
        {
            if (_lane.Failure is null)
                return _lane;
            if (committer.Loss is { } loss)
                throw new DaybookException(loss.Code, loss.Message, loss);
            return _lane.CanBeReplaced ? _lane = new AppendLane(committer, options.Scheduler, options.Linger) : null;
        }
    }
}
