using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Loads the filters of the partitions of a book in one process. A partition can serve without its filters, but not before its replay. So
/// large filters wait for the replays that are running, and are then loaded one at a time, which leaves processors for the first commands.
/// </summary>
internal sealed class FilterLoader(Scheduler scheduler, TimeProvider time)
{
    /// <summary>A smaller filter is loaded in the time of a few lookups without it.</summary>
    public const int LargeBytes = 128 * 1024;

    /// <summary>A slow replay delays filters only for this long.</summary>
    public static readonly TimeSpan MostDelay = TimeSpan.FromSeconds(1);

    private readonly AsyncLock _loading = new(scheduler);
    private readonly Signal _replayed = new(scheduler);
    private int _replays;
    private long _busySince;

    /// <summary>Runs the replay of a takeover.</summary>
    public async ValueTask<T> ReplayAsync<T>(Func<ValueTask<T>> replay)
    {
        if (Interlocked.Increment(ref _replays) == 1)
            Volatile.Write(ref _busySince, time.GetTimestamp());
        try
        {
            return await replay().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _replays);
            _replayed.Raise();
        }
    }

    /// <summary>Runs the load of a filter when it is its turn.</summary>
    /// <param name="bytes">The size of the filter.</param>
    /// <param name="load">For example <see cref="OpenRuns.LoadFilterAsync"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask<T> LoadAsync<T>(int bytes, Func<CancellationToken, ValueTask<T>> load, CancellationToken cancellationToken)
    {
        if (bytes < LargeBytes)
            return await load(cancellationToken).ConfigureAwait(false);
        using var turn = await _loading.EnterAsync(cancellationToken).ConfigureAwait(false);
        await WaitForReplaysAsync(cancellationToken).ConfigureAwait(false);
        return await load(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask WaitForReplaysAsync(CancellationToken cancellationToken)
    {
        var left = MostDelay - time.GetElapsedTime(Volatile.Read(ref _busySince));
        if (IsQuiet() || left <= TimeSpan.Zero)
            return;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(_replayed.WaitForAsync(IsQuiet, over.Token).AsTask(), scheduler.DelayAsync(left, time, over.Token))
            .ConfigureAwait(false);
        await scheduler.CancelAsync(over).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private bool IsQuiet() => Volatile.Read(ref _replays) == 0;
}
