using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Serializes this process's changes to dead letters, and counts the letters for the status of reactions. While there are any, it counts
/// again every minute, since a former owner may have made changes, and deletes what the partitions owned here do not need any more.
/// </summary>
internal sealed class LetterIndex(LetterContext context)
{
    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromMinutes(1);

    private readonly AsyncLock _changing = new(context.Scheduler);
    private volatile Dictionary<(string Projection, PartitionId Partition), int> _counts = [];
    private bool _isSweepScheduled;

    /// <summary>A status with the number of its reaction's letters in its partition.</summary>
    public ProjectionStatus Annotate(ProjectionStatus status) =>
        _counts.TryGetValue((status.Projection.Name, status.Partition), out var count) ? status with { DeadLetters = count } : status;

    /// <summary>Lists and counts the letters.</summary>
    public async ValueTask<List<LetterEntry>> LoadAsync(CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var store = await context.OpenStoreAsync(cancellationToken).ConfigureAwait(false);
        return await CountAsync(store, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes a change, given the letters as they are, and counts them afterwards.</summary>
    public async ValueTask ChangeAsync(Func<LetterStore, List<LetterEntry>, ValueTask> change, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        var store = await context.OpenStoreAsync(cancellationToken).ConfigureAwait(false);
        ScheduleSweep(); // the change may fail halfway
        await change(store, await store.ListAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        await CountAsync(store, cancellationToken).ConfigureAwait(false);
    }

    public void ScheduleSweep()
    {
        if (!context.Router.Closing.HasBegun && !Interlocked.Exchange(ref _isSweepScheduled, true))
            _ = SweepAsync(context.Router.Closing.Token);
    }

    private async ValueTask<List<LetterEntry>> CountAsync(LetterStore store, CancellationToken cancellationToken)
    {
        var entries = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        _counts = entries.Where(entry => entry.IsPending)
            .CountBy(entry => (ProjectionId.ReactionPrefix + entry.Key.Reaction, entry.Key.PartitionIn(context.Router.Map)))
            .ToDictionary();
        if (entries.Count > 0)
            ScheduleSweep();
        return entries;
    }

    private async Task SweepAsync(CancellationToken closing)
    {
        try
        {
            await context.Scheduler.DelayAsync(s_sweepInterval, context.Time, closing).ConfigureAwait(false);
            Volatile.Write(ref _isSweepScheduled, false);
            if ((await LoadAsync(closing).ConfigureAwait(false)).Exists(IsObsolete))
                await ChangeAsync((store, entries) => DeleteObsoleteAsync(store, entries, closing), closing).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException or ObjectDisposedException)
        {
            ScheduleSweep(); // unless the book is closing, its coordinator is unavailable, which the partitions report
        }
    }

    private async ValueTask DeleteObsoleteAsync(LetterStore store, List<LetterEntry> entries, CancellationToken cancellationToken)
    {
        foreach (var entry in entries.Where(IsObsolete))
            await store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Parts without a letter are left alone in other partitions, whose owners may be writing that letter.</summary>
    private bool IsObsolete(LetterEntry entry) => context.Router.Owns(entry.Key.PartitionIn(context.Router.Map))
        && (!entry.Exists || context.Time.GetUtcNow() - entry.ReplayedAt >= context.Options.ReplayedLetterRetention);
}
