using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Learns whom other processes have forgotten, and then forgets the keys and states that this one has. If the key store does not answer for
/// a while, it forgets all of them: nobody knows what was erased meanwhile.
/// </summary>
/// <param name="keys">The keys.</param>
/// <param name="router">The partitions that are owned here.</param>
/// <param name="scheduler">Runs it.</param>
/// <param name="time">The clock.</param>
internal sealed class ForgottenSubjects(SubjectKeyRing keys, PartitionRouter router, Scheduler scheduler, TimeProvider time)
{
    /// <summary>How long after an erasure another process may still know the key.</summary>
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    private int? _seen;

    /// <summary>The background work; null if no other process can erase a key that this one uses.</summary>
    public static BackgroundWork? Following(CheckedBook book, PartitionRouter router) =>
        (book.Models.First.Codec.Transforms || book.Models.MayChange)
        && book.Models.First.Codec.Personal.Keys is { Store.IsShared: true } keys
            ? new(new ForgottenSubjects(keys, router, book.Scheduler, book.Time).RunAsync, book.Scheduler)
            : null;

    private async Task RunAsync(CancellationToken stopping)
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        for (var known = time.GetTimestamp(); !stopping.IsCancellationRequested;)
        {
            var asked = time.GetTimestamp();
            if (await TryFollowAsync(stopping).ConfigureAwait(false))
                known = asked;
            else if (time.GetElapsedTime(known) + s_interval + s_timeout > Bound)
            {
                keys.Clear();
                router.Invalidate();
            }
            await scheduler.DelayAsync(s_interval, time, stopping).ConfigureAwait(false);
        }
    }

    /// <summary>Earlier erasures are not listed. They matter only for the few keys that this process has loaded so far.</summary>
    private async Task<int> SkipEarlierAsync(CancellationToken stopping)
    {
        var count = await keys.Store.CountForgottenAsync(stopping).AsTask().WaitAsync(s_timeout, time, stopping).ConfigureAwait(false);
        if (count > 0)
        {
            keys.Clear();
            router.Invalidate();
        }
        return count;
    }

    private async Task<bool> TryFollowAsync(CancellationToken stopping)
    {
        try
        {
            _seen ??= await SkipEarlierAsync(stopping).ConfigureAwait(false);
            var forgotten = await keys.Store.ForgottenAsync(_seen.Value, stopping).AsTask().WaitAsync(s_timeout, time,
                stopping).ConfigureAwait(false);
            if (forgotten.Count > 0)
            {
                keys.Forget(forgotten);
                router.Invalidate();
            }
            _seen += forgotten.Count;
            return true;
        }
        catch (Exception) when (!stopping.IsCancellationRequested)
        {
            return false; // the next call that needs a key gets the error
        }
    }
}
