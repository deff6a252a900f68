using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Keeps it cheap to follow all journals of a book. One partition reads at a time. The partitions wait for entries together, and all rest
/// once one has got some: a store that polls would otherwise poll at its highest rate while any partition is busy. Safe for many threads.
/// </summary>
internal sealed class StandbyPace(Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(1);

    /// <summary>Lets the other partitions get their responses from a store that is asked for each ledger separately.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(30);

    private readonly Lock _lock = new();
    private readonly AsyncLock _reading = new(scheduler);
    private Round? _round;

    /// <summary>Waits for the turn to read.</summary>
    public ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken) => _reading.EnterAsync(cancellationToken);

    /// <inheritdoc cref="PartitionRecovery.WaitAsync"/>
    public async ValueTask<bool> WaitAsync(PartitionRecovery recovery, CancellationToken cancellationToken)
    {
        var round = Current();
        if (s_rest - time.GetElapsedTime(round.Since) is var left && left > TimeSpan.Zero)
            await scheduler.DelayAsync(left, time, cancellationToken).ConfigureAwait(false);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(round.Over.Token, cancellationToken);
        try
        {
            var mayHaveMore = await recovery.WaitAsync(ending.Token).ConfigureAwait(false);
            End(round);
            return mayHaveMore;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }

    private Round Current()
    {
        lock (_lock)
            return _round ??= new Round(time.GetTimestamp(), new CancellationTokenSource(Timeout.InfiniteTimeSpan, time));
    }

    private void End(Round round)
    {
        lock (_lock)
        {
            if (_round != round)
                return;
            _round = null;
        }
        round.Over.CancelAfter(s_grace);
    }

    /// <summary>A rest, and the waits after it.</summary>
    private sealed record Round(long Since, CancellationTokenSource Over);
}
