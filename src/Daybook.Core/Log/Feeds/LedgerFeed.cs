using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// The feed of a partition for any process of the book, whichever owns the partition. It reads the ledgers up to what is confirmed, waits
/// at their end, and reads the manifest again when a ledger has ended: so it follows the journal over rolls and owners (invariants J1,
/// L19). It disturbs no owner.
/// </summary>
internal sealed class LedgerFeed : IEventFeed
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1));
    private static readonly JournalOffset s_noEnd = new(long.MaxValue);

    private readonly FollowedManifest _manifest;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly JournalReader _journal;
    private readonly IdleCursors _cursors;
    private long _head;

    private LedgerFeed(PartitionId partition, FollowedManifest manifest, ILedgerStore ledgers, Scheduler scheduler, TimeProvider time)
    {
        (Partition, _manifest, _scheduler, _time) = (partition, manifest, scheduler, time);
        _journal = new JournalReader(ledgers, manifest.Key, manifest.Now, manifest.Pages);
        _cursors = new IdleCursors(partition, _journal, new JournalSummaries(_journal) { Refresh = RefreshAsync });
        _head = manifest.Now.Recent[^1].First.Value;
    }

    public PartitionId Partition { get; }

    /// <summary>The epoch of the newest owner that is known here.</summary>
    public Epoch Epoch => _manifest.Now.Epoch;

    /// <summary>The newest manifest that is known here.</summary>
    public JournalManifest Manifest => _manifest.Now;

    /// <summary>Reads the journal as of the last refresh.</summary>
    public JournalReader Reader => _journal;

    /// <summary>The first offset that was not truncated, as far as is known here.</summary>
    public JournalOffset Start => _manifest.Now.Start;

    /// <summary>The offset after the last record that is known here to be confirmed.</summary>
    public JournalOffset Head => new(Interlocked.Read(ref _head));

    /// <summary>Waits until the journal has a ledger.</summary>
    public static async ValueTask<LedgerFeed> OpenAsync(
        PartitionId partition, ILedgerStore ledgers, ICoordinator coordinator, Scheduler scheduler, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var manifest = new FollowedManifest(coordinator, BookKeys.Manifest(partition));
        for (var attempt = 1; !await manifest.RefreshAsync(cancellationToken).ConfigureAwait(false); attempt++)
            await scheduler.DelayAsync(s_backoff.After(attempt), time, cancellationToken).ConfigureAwait(false);
        return new LedgerFeed(partition, manifest, ledgers, scheduler, time);
    }

    public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default) =>
        ReadAsync(from, maxRecords, withCopies: false, filter: null, cancellationToken);

    /// <summary>Reads the next records that a filter may need. <paramref name="withCopies"/> returns a tagged event in each of its
    /// streams.</summary>
    public ValueTask<FeedBatch> ReadAsync(
        JournalOffset from, ReadLimit limit, bool withCopies, RangeFilter? filter, CancellationToken cancellationToken) =>
        FollowAsync(
            () => TryReadAsync(
                from, cursor => cursor.ReadAsync(s_noEnd, limit, withCopies, filter, cancellationToken), cancellationToken),
            cancellationToken);

    /// <summary>The same within the memory of the application's readers.</summary>
    public ValueTask<FeedBatch> ReadAsync(
        JournalOffset from, ReadLimit limit, ReaderMemory memory, RangeFilter? filter, CancellationToken token) =>
        FollowAsync(() => TryReadAsync(from, cursor => memory.ReadAsync(cursor, limit, filter, token), token), token);

    /// <summary>Reads on for a reader by transaction; waits when there is nothing new.</summary>
    public ValueTask<StepBatch> ReadStepsAsync(
        JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken) =>
        FollowAsync(
            () => TryReadAsync(from, cursor => cursor.ReadStepsAsync(s_noEnd, size, filter, cancellationToken), cancellationToken),
            cancellationToken);

    /// <summary>What is kept and confirmed now, as far as the store knows here.</summary>
    public async ValueTask<FeedRange> RangeAsync(CancellationToken cancellationToken)
    {
        await _manifest.RefreshAsync(cancellationToken).ConfigureAwait(false);
        return await FollowAsync(() => TryMeasureAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A bound that needs no owner. A sole owner numbers its entries in the order in which an ordered store makes them
    /// durable, so whoever has read a number can see all lower ones.</summary>
    /// <returns>Null if the store keeps no such order, or the journal has no sole owner.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the writer of that number has yet to take over.</exception>
    public async ValueTask<SequenceBound?> BoundAsync(SequenceNumber seen, CancellationToken cancellationToken)
    {
        if (!_journal.Store.OrdersAcrossLedgers)
            return null;
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
        var ceiling = Manifest.Ceiling;
        if (ceiling is { Holder: 0 })
            return null;
        if (ceiling is null || ceiling.Number < seen)
            throw new DaybookException(ErrorCode.NotOwner, $"Partition {Partition} is being taken over; try again.");
        return new((await FollowAsync(MeasureNowAsync, cancellationToken).ConfigureAwait(false)).End, seen);

        // A reader that is open already may not have heard of the last entries.
        async ValueTask<FeedRange?> MeasureNowAsync()
        {
            var manifest = _journal.Manifest;
            var reader = await _journal.Store.OpenAsync(manifest.Recent[^1].Stored, cancellationToken).ConfigureAwait(false);
            return await MeasureAsync(manifest, reader, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the manifest again.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        await _manifest.RefreshAsync(cancellationToken).ConfigureAwait(false);
        _journal.Manifest = _manifest.Now;
    }

    /// <summary>Tries with the newest manifest until there is something.</summary>
    private async ValueTask<T> FollowAsync<T>(Func<ValueTask<T?>> read, CancellationToken cancellationToken)
        where T : class
    {
        JournalManifest? outdated = null;
        for (var attempt = 1; ; attempt++)
        {
            var known = _journal.Manifest = _manifest.Now;
            try
            {
                if (await read().ConfigureAwait(false) is { } found)
                    return found;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && known != outdated)
            {
                outdated = known; // the ledger was truncated, or was empty and left the chain: the manifest shows it
            }
            if (!await _manifest.RefreshAsync(cancellationToken).ConfigureAwait(false)) // no owner has taken over yet
                await _scheduler.DelayAsync(s_backoff.After(attempt), _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Null when the last ledger of the chain as it is known has ended.</returns>
    private async ValueTask<T?> TryReadAsync<T>(JournalOffset from, Func<FeedCursor, ValueTask<T?>> read,
        CancellationToken cancellationToken)
        where T : class
    {
        var cursor = _cursors.Take(from);
        try
        {
            T? batch;
            do
                batch = await read(cursor).ConfigureAwait(false);
            while (batch is null && await cursor.WaitAsync(cancellationToken).ConfigureAwait(false));
            Learn(cursor.Next);
            await _cursors.KeepAsync(cursor).ConfigureAwait(false);
            return batch;
        }
        catch
        {
            await cursor.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async ValueTask<FeedRange?> TryMeasureAsync(CancellationToken cancellationToken)
    {
        var manifest = _journal.Manifest;
        var reader = await _journal.OpenAsync(manifest.Recent[^1].Id, cancellationToken).ConfigureAwait(false);
        return await MeasureAsync(manifest, reader, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<FeedRange> MeasureAsync(JournalManifest manifest, ILedgerReader reader, CancellationToken cancellationToken)
    {
        var end = manifest.Recent[^1].First;
        if (reader.LastAddConfirmed is { Value: >= 0 } last)
            end = JournalReader.Verified(reader.Id, await reader.ReadAsync(last, cancellationToken).ConfigureAwait(false)).Frame.Next;
        Learn(end);
        return new FeedRange(manifest.Start, end);
    }

    private void Learn(JournalOffset confirmed)
    {
        for (var known = Head; known < confirmed; known = Head)
            Interlocked.CompareExchange(ref _head, confirmed.Value, known.Value);
    }
}

/// <summary>The records of a partition that can be read.</summary>
/// <param name="Start">The first that is kept.</param>
/// <param name="End">The offset after the last.</param>
internal sealed record FeedRange(JournalOffset Start, JournalOffset End)
{
    /// <summary>Tells a process of 0.6.0 that its requests may carry a <see cref="RangeFilter"/>.</summary>
    public bool TakesFilters { get; init; } = true;

    /// <summary>Tells it that the owner can search rejections by user and time.</summary>
    public bool SearchesRejections { get; init; } = true;
}
