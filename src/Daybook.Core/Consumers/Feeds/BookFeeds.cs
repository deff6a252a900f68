using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Feeds that any process of the book can read, also one that stands by.</summary>
/// <param name="storage">Where the ledgers are.</param>
/// <param name="closing">Ends all reads.</param>
/// <param name="map">The partitions.</param>
/// <param name="owned">The feed of a partition that is owned in this process; null for any other.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class BookFeeds(
    Opening<StoredBook> storage, BookClosing closing, PartitionMap map, Func<PartitionId, PartitionFeed?> owned, Scheduler scheduler,
    TimeProvider time)
    : IFeedSource
{
    /// <summary>With more records than this to read, a subscriber is catching up again.</summary>
    private const int FarBehind = 16_384;

    /// <summary>A store may hear a little later than its writer of what is confirmed.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    public int Partitions => map.Count;

    public PartitionMap Map => map;

    public BookClosing Closing => closing;

    /// <summary>Is moved past what readers get, so that the commands which they cause come later.</summary>
    public required SequenceClock Clock { get; init; }

    public required MemoryAccount Memory { get; init; }

    /// <summary>The <see cref="JournalReader.CacheBytes"/> of each journal.</summary>
    public required long CacheBytes { get; init; }

    public ReaderMemory Readers => field ??= new(Memory);

    public AssumedBounds AssumedBounds => field ??= new(this, s_patience, scheduler, time);

    public async ValueTask<Guid> BookAsync(CancellationToken cancellationToken) =>
        (await closing.EndsAsync((opening, token) => opening.OpenedAsync(token), storage, cancellationToken).ConfigureAwait(false)).Id;

    public ValueTask<FormerPositions?> FormerAsync(CancellationToken cancellationToken) => closing.EndsAsync(
        async (opening, token) => (await opening.OpenedAsync(token).ConfigureAwait(false)).Former,
        storage, cancellationToken);

    public ValueTask<long?> LastRemovalAsync(CancellationToken cancellationToken) => closing.EndsAsync(
        async (opening, token) => (await RemovalStore.ReadLastAsync(
            (await opening.OpenedAsync(token).ConfigureAwait(false)).Coordinator, token).ConfigureAwait(false))?.Version,
        storage, cancellationToken);

    public async ValueTask<IEventFeed> OpenAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        RequestCheck.Partition(partition, map.Count);
        return new EndingFeed(await closing.EndsAsync(OpenLedgersAsync, partition, cancellationToken).ConfigureAwait(false), closing);
    }

    public ValueTask<MeasuredFeed> MeasureAsync(
        PartitionId partition, JournalOffset wanted, Func<RangeFilter?>? filter, CancellationToken cancellationToken) => closing.EndsAsync(
        async (asked, token) =>
        {
            var feed = await OpenLedgersAsync(asked, token).ConfigureAwait(false);
            // The current owner knows the end without reading the last entry, which may be larger than all that a filter selects.
            if (filter is not null && owned(asked) is { IsStopped: false } owner && owner.Epoch == feed.Epoch && owner.Head >= wanted)
                return Filtered(feed, feed.Start, owner.Head, filter);
            using var buffer = await Readers.TakeBufferAsync(token).ConfigureAwait(false);
            var clock = scheduler.RunningClock(time);
            var (range, start) = (await feed.RangeAsync(token).ConfigureAwait(false), clock.GetTimestamp());
            for (; EndOf(asked, range) < wanted && clock.GetElapsedTime(start) < s_patience; range = await feed.RangeAsync(token)
                .ConfigureAwait(false))
                await scheduler.DelayAsync(s_pause, clock, token).ConfigureAwait(false);
            return filter is null
                ? new MeasuredFeed(asked, range.Start, EndOf(asked, range),
                    (from, limit, reading) => feed.ReadAsync(from, limit, Readers, filter: null, reading))
                : Filtered(feed, range.Start, EndOf(asked, range), filter);
        },
        partition, cancellationToken);

    public ValueTask<IEnumerable<string>> SubscriptionNamesAsync(CancellationToken cancellationToken) => closing.EndsAsync(
        async (opening, token) =>
            await (await opening.OpenedAsync(token).ConfigureAwait(false)).ListSubscriptionsAsync(token).ConfigureAwait(false),
        storage, cancellationToken);

    public bool IsOwned(PartitionId partition) => owned(partition) is not null;

    /// <summary>What the ledgers of a partition hold, once they have had the time to show what was confirmed before this call.</summary>
    public async ValueTask<JournalExtent> ExtentAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var feed = await OpenLedgersAsync(partition, cancellationToken).ConfigureAwait(false);
        await scheduler.DelayAsync(s_patience, scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
        var end = EndOf(partition, await feed.RangeAsync(cancellationToken).ConfigureAwait(false));
        return JournalExtent.Of(partition, feed.Manifest, end, await FormerAsync(cancellationToken).ConfigureAwait(false))
            with { MayEndLater = true };
    }

    public async ValueTask<LedgerFeed> OpenLedgersAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var opened = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var feed = await LedgerFeed.OpenAsync(partition, opened.Ledgers, opened.Coordinator, scheduler, scheduler.RunningClock(time),
            cancellationToken).ConfigureAwait(false);
        Limit(feed.Reader);
        feed.Reader.Clock = Clock;
        return feed;
    }

    /// <summary>Puts all feeds of a journal under the budget.</summary>
    public void Limit(JournalReader journal) => (journal.CacheBytes, journal.Holder) = (CacheBytes, Memory.Holder("other-reads"));

    private JournalOffset EndOf(PartitionId partition, FeedRange range) => owned(partition)?.Head is { } head && head > range.End ? head
        : range.End;

    /// <summary>A reader that catches up asks an owner in this process, which also has the summaries that are not stored yet. It waits for
    /// new records at the ledgers, which outlive any owner.</summary>
    private MeasuredFeed Filtered(LedgerFeed feed, JournalOffset start, JournalOffset end, Func<RangeFilter?> filter)
    {
        return new(feed.Partition, start, end, (from, most, token) =>
            RangeFilter.ReadAsync(filter, now => ReadAsync(from, most, now, token)));

        async ValueTask<FeedBatch> ReadAsync(JournalOffset from, ReadLimit most, RangeFilter? now, CancellationToken token)
        {
            if (owned(feed.Partition) is { } owner && owner.Head.Value - from.Value > (from < end ? 0 : FarBehind))
            {
                try
                {
                    using var buffer = await Readers.TakeBufferAsync(token).ConfigureAwait(false);
                    return await owner.ReadPastCutCommitsAsync(from, Readers.Fit(most), now, token).ConfigureAwait(false);
                }
                catch (DaybookException e) when (e.Code is ErrorCode.NotOwner or ErrorCode.NoSuchLedger)
                {
                    // It was replaced, and may not know that yet.
                }
            }
            return await feed.ReadAsync(from, most, Readers, now, token).ConfigureAwait(false);
        }
    }

    /// <summary>A feed of the application's events, whose reads end when the book is closed.</summary>
    private sealed class EndingFeed(LedgerFeed feed, BookClosing closing) : IEventFeed
    {
        public PartitionId Partition => feed.Partition;

        public Epoch Epoch => feed.Epoch;

        public JournalOffset Head => feed.Head;

        public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default)
        {
            if (from.Value < 0 || maxRecords < 1)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Cannot read {maxRecords} records from offset {from}. The offset must not be negative, and the count must be " +
                    "at least 1.");
            return closing.EndsAsync(
                async (start, token) => WithoutEngineEvents(
                    CutCommits.RequireNone(await feed.ReadAsync(start, maxRecords, token).ConfigureAwait(false), Partition)),
                from, cancellationToken);
        }

        private static FeedBatch WithoutEngineEvents(FeedBatch batch) => batch.Events.Any(each => EngineEvents.Has(each.Type))
            ? new FeedBatch(batch.First, batch.Next, [.. batch.Events.Where(each => !EngineEvents.Has(each.Type))])
            : batch;
    }
}
