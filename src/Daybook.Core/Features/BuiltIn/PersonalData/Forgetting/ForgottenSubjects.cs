using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Learns whom other processes have forgotten, and then forgets the keys and states that this one has. If the key store does not answer for
/// a while, it forgets all of them: nobody knows what was erased meanwhile.
/// </summary>
/// <param name="keys">The keys.</param>
/// <param name="router">The partitions that are owned here.</param>
/// <param name="time">The clock.</param>
internal sealed class ForgottenSubjects(SubjectKeyRing keys, PartitionRouter router, TimeProvider time)
{
    /// <summary>How long after an erasure another process may still know the key.</summary>
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    private int? _seen;
    private long _knownAt = time.GetTimestamp();

    /// <returns>Null if no other process can erase a key that this one uses.</returns>
    public static Job? Start(JobSupervisor jobs, CheckedBook book, PartitionRouter router) =>
        (book.Models.First.Codec.Transforms || book.Models.MayChange)
        && book.Models.First.Codec.Personal.Keys is { Store.IsShared: true } keys
            ? jobs.Start(
                new("erasure-watch") { Backoff = new(s_interval, s_interval) }, new ForgottenSubjects(keys, router, book.Time).StepAsync)
            : null;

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

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var asked = time.GetTimestamp();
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
            (_seen, _knownAt) = (_seen + forgotten.Count, asked);
            return NextRun.After(s_interval);
        }
        catch (Exception) when (time.GetElapsedTime(_knownAt) + s_interval + s_timeout > Bound)
        {
            keys.Clear();
            router.Invalidate();
            throw;
        }
    }
}
