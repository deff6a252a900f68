using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>
/// Serializes this process's changes to dead letters, and keeps a listing of them. Only the owner of a partition changes its letters, so
/// the listing is renewed after a takeover. To see those of other processes, it is also renewed every minute while there are any, and
/// after a number of changes that grows with its length. So the cost of a change does not depend on the number of letters.
/// </summary>
internal sealed class LetterIndex(LetterContext context)
{
    /// <summary>Each change pays for listing about this many letters.</summary>
    private const int ListedPerChange = 16;

    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromMinutes(1);
    private static readonly JobOptions s_sweep = new("dead-letter-sweep")
    {
        First = NextRun.After(s_sweepInterval), Backoff = new(s_sweepInterval, s_sweepInterval), StuckAfter = 2 * s_sweepInterval,
    };

    private readonly AsyncLock _changing = new(context.Jobs.Scheduler);
    private readonly ParkedEventsWatch _parked = new(context);
    private readonly Dictionary<PartitionId, Epoch?> _listedUnder = [];
    private volatile ListedLetters? _letters;
    private long _listedAt;
    private int _changesLeft;
    private bool _isSweepScheduled;

    /// <summary>A status with the number of its reaction's letters in its partition.</summary>
    public ProjectionStatus Annotate(ProjectionStatus status) =>
        _letters?.PendingIn(status.Projection, status.Partition) is int count and > 0 ? status with { DeadLetters = count } : status;

    /// <summary>Whether the last listing has letters of a reaction that wait in a partition.</summary>
    public bool HasPending(ProjectionId reaction, PartitionId partition) => _letters?.PendingIn(reaction, partition) > 0;

    /// <summary>How many letters of a reaction wait in the partitions that are owned here.</summary>
    public int CountOwned(string reaction) => context.Router.Map.All.Where(context.Router.Owns)
        .Sum(partition => _letters?.PendingIn(ProjectionId.OfReaction(reaction), partition) ?? 0);

    /// <summary>Lists the letters, unless that was done since the partition was taken over.</summary>
    public async ValueTask LoadAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await OfOwnerAsync(partition, isStale: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether the last listing has a letter that waits. Unlike a change, it never lists them again.</summary>
    public async ValueTask<bool> IsPendingAsync(LetterKey key, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        return _letters?.Find(key) is { IsPending: true };
    }

    /// <summary>Reads or changes the letters of a partition.</summary>
    public async ValueTask UseAsync(PartitionId partition, Func<ListedLetters, ValueTask> use, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        ScheduleSweep(); // a change may fail halfway
        var letters = await OfOwnerAsync(partition, isStale: --_changesLeft < 0, cancellationToken).ConfigureAwait(false);
        try
        {
            await use(letters).ConfigureAwait(false);
            _parked.Observe(_letters!);
        }
        catch (Exception error) when (error is not PoisonEventException)
        {
            _changesLeft = 0;
            throw;
        }
    }

    /// <summary>Within <see cref="UseAsync"/>: a listing that is at most a second old.</summary>
    public ValueTask<ListedLetters> RecentAsync(CancellationToken cancellationToken) =>
        context.Time.GetElapsedTime(_listedAt) < TimeSpan.FromSeconds(1) ? new(_letters!) : ListAsync(cancellationToken);

    public void ScheduleSweep()
    {
        if (!context.Router.Closing.HasBegun && !Interlocked.Exchange(ref _isSweepScheduled, true))
            context.Jobs.Start(s_sweep, SweepAsync, context.Router.Closing.Token);
    }

    private async ValueTask<ListedLetters> OfOwnerAsync(PartitionId partition, bool isStale, CancellationToken cancellationToken)
    {
        var epoch = context.Router.FeedOf(partition)?.Epoch;
        if (isStale || !_listedUnder.TryGetValue(partition, out var known) || known != epoch)
            await ListAsync(cancellationToken).ConfigureAwait(false);
        _listedUnder[partition] = epoch;
        return _letters!;
    }

    private async ValueTask<ListedLetters> ListAsync(CancellationToken cancellationToken)
    {
        var store = await context.OpenStoreAsync(cancellationToken).ConfigureAwait(false);
        var entries = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        (_listedAt, _changesLeft) = (context.Time.GetTimestamp(), entries.Count / ListedPerChange);
        if (entries.Count > 0)
            ScheduleSweep();
        _parked.Observe(_letters = new ListedLetters(store, context.Router.Map, entries));
        return _letters;
    }

    /// <summary>Lists the letters, and deletes what the partitions owned here do not need any more.</summary>
    private async ValueTask<NextRun> SweepAsync(Job job, CancellationToken stop)
    {
        using var turn = await _changing.EnterAsync(stop).ConfigureAwait(false);
        var letters = await ListAsync(stop).ConfigureAwait(false);
        foreach (var entry in letters.All.Where(IsObsolete).ToList())
        {
            await letters.DeleteAsync(entry, stop).ConfigureAwait(false);
            job.Progress.Advance();
        }
        Volatile.Write(ref _isSweepScheduled, letters.All.Count > 0);
        return letters.All.Count > 0 ? NextRun.After(s_sweepInterval) : NextRun.Done;
    }

    /// <summary>Parts without a letter are left alone in other partitions, whose owners may be writing that letter.</summary>
    private bool IsObsolete(LetterEntry entry) => context.Router.Owns(entry.Key.PartitionIn(context.Router.Map))
        && (!entry.Exists || context.Time.GetUtcNow() - entry.ReplayedAt >= context.Options.ReplayedLetterRetention);
}
