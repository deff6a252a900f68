using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Reads the stored checkpoint of one runner. Concurrent callers share one query. Safe for many threads.</summary>
internal sealed class CheckpointSampler(IRollbackAwareSink? sink, Scheduler scheduler)
{
    private readonly AsyncLock _turn = new(scheduler);
    private (long Number, JournalOffset? Sum) _last;
    private long _begun;

    /// <summary>Answers from a query that began after this call did, because an earlier one may have missed a loss.</summary>
    /// <param name="keys">The runner's checkpoints, the same in each call.</param>
    /// <param name="cancellationToken">Stops only this caller.</param>
    /// <returns>Their sum; null if the sink cannot tell.</returns>
    public async ValueTask<JournalOffset?> ReadAsync(IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken)
    {
        var before = Interlocked.Read(ref _begun);
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_last.Number <= before)
            _last = (Interlocked.Increment(ref _begun), await TryReadAsync(keys, cancellationToken).ConfigureAwait(false));
        return _last.Sum;
    }

    private async ValueTask<JournalOffset?> TryReadAsync(IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken)
    {
        try
        {
            return sink is not null && await sink.ReadCheckpointsAsync(keys, cancellationToken).ConfigureAwait(false) is { } stored
                ? new JournalOffset(stored.Sum(offset => offset.Value))
                : null;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null; // the runner meets the same failure, and reports it
        }
    }
}
