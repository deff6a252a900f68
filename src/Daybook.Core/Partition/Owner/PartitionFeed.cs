using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>The feed of a partition's owner: up to what is durable and never further (invariant J1).</summary>
/// <param name="partition">The partition.</param>
/// <param name="reader">Reads its journal.</param>
/// <param name="epoch">The epoch with which its readers write.</param>
/// <param name="head">The offset after the last durable record.</param>
/// <param name="scheduler">Runs what readers do next.</param>
/// <param name="summaries">Lets filtered reads skip; null to scan.</param>
internal sealed class PartitionFeed(
    PartitionId partition, JournalReader reader, Epoch epoch, JournalOffset head, Scheduler scheduler, JournalSummaries? summaries)
    : IEventFeed
{
    private readonly IdleCursors _cursors = new(partition, reader, summaries);
    private readonly Journal? _journal;
    private readonly Signal _changed = new(scheduler);
    private long _head = head.Value;
    private volatile DaybookException? _stopped;
    private CheckpointBounds? _bounds;

    public PartitionFeed(
        PartitionId partition, Journal journal, JournalOffset head, Scheduler scheduler, JournalSummaries? summaries = null)
        : this(partition, journal.Reader, journal.Epoch, head, scheduler, summaries) => _journal = journal;

    /// <summary>The feed of a stand-in, which reads the ledgers of another owner and decides itself how far to advance.</summary>
    public PartitionFeed(LedgerFeed followed, Epoch epoch, JournalOffset head, Scheduler scheduler)
        : this(followed.Partition, followed.Reader, epoch, head, scheduler, new JournalSummaries(followed.Reader))
    {
    }

    public PartitionId Partition => partition;

    public Epoch Epoch => epoch;

    /// <summary>The owner's lease; null for a stand-in.</summary>
    public ILease? Lease { get; init; }

    public JournalOffset TakenOverAt => _journal?.RecoveredNext ?? Head;

    public JournalOffset Head => new(Volatile.Read(ref _head));

    /// <summary>The first record that was not truncated.</summary>
    public JournalOffset Start => reader.Manifest.Start;

    /// <inheritdoc cref="ProgressCopies.FirstReadable"/>
    public JournalOffset FirstReadable => ProgressCopies.FirstReadable(reader.Manifest);

    /// <summary>Shared by all who read this feed, because a projection can get another runner under the same owner.</summary>
    public CheckpointBounds Bounds => _bounds ?? Interlocked.CompareExchange(ref _bounds, new(this, _journal, scheduler), null) ?? _bounds;

    /// <summary>Stops the owner when a write of the manifest for a reader loses its compare-and-set (invariant J2).</summary>
    public Action<DaybookException>? Fenced { get; set; }

    /// <inheritdoc cref="FreshEntries.Recent"/>
    public RecentEntries Recent => reader.Fresh.Recent;

    public bool IsStopped => _stopped is not null;

    /// <summary>Why the owner is gone; null while it is not.</summary>
    public DaybookException? Stopped => _stopped;

    /// <summary>Whether the timers of an earlier release's truncation are still only in the sink.</summary>
    public bool LacksTimers => !reader.Manifest.HasAllTimers;

    /// <summary>Whether re-partitioning made the journal from one with deleted events.</summary>
    public bool BeganWithoutEvents => reader.Manifest.BeganWithoutEvents;

    /// <summary>
    /// Takes an entry that is being appended, so that readers at the end need not read it back. Call it for each sealed entry, in order.
    /// Its bytes are copied before it returns, and only when somebody reads there;
    /// nobody sees them before <see cref="Advance"/> has passed them.
    /// </summary>
    public void Offer(EntryBuilder entry) => reader.Fresh.Offer(entry, epoch);

    /// <summary>Records before this offset are durable.</summary>
    public void Advance(JournalOffset head)
    {
        Volatile.Write(ref _head, head.Value);
        _changed.Raise();
    }

    /// <summary>The owner is gone: every wait ends.</summary>
    public void Stop(DaybookException why)
    {
        _stopped = new DaybookException(ErrorCode.NotOwner, $"Partition {partition} has lost its owner here: {why.Message}", why);
        Fenced = null; // projections keep a stopped feed, which must not keep states and plugins
        _changed.Raise();
    }

    /// <summary>Waits until the owner is gone.</summary>
    public ValueTask StoppedAsync(CancellationToken cancellationToken) => _changed.WaitForAsync(() => IsStopped, cancellationToken);

    /// <summary>Waits until the record at an offset is durable, or the owner is gone.</summary>
    public ValueTask WaitForRecordAsync(JournalOffset at, CancellationToken cancellationToken)
    {
        if (Head <= at)
            reader.Fresh.Want();
        return _changed.WaitForAsync(() => Head > at || _stopped is not null, cancellationToken);
    }

    public ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default) =>
        ReadFilteredAsync(from, maxRecords, null, cancellationToken);

    /// <summary>Like <see cref="IEventFeed.ReadAsync"/>, but it may leave out what fails a filter.</summary>
    public async ValueTask<FeedBatch> ReadFilteredAsync(
        JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken cancellationToken) =>
        CutCommits.RequireNone(await ReadPastCutCommitsAsync(from, limit, filter, cancellationToken).ConfigureAwait(false), partition);

    /// <summary>The same, but it leaves <see cref="CutCommits"/> to the caller.</summary>
    public ValueTask<FeedBatch> ReadPastCutCommitsAsync(
        JournalOffset from, ReadLimit limit, RangeFilter? filter, CancellationToken cancellationToken) =>
        ReadAsync(from, cursor => cursor.ReadAsync(Head, limit, withCopies: false, filter, cancellationToken), cancellationToken);

    /// <summary>The same, but it also passes over the records before the start of the journal.</summary>
    public ValueTask<FeedBatch> ReadKeptAsync(JournalOffset from, ReadLimit limit, CancellationToken cancellationToken) =>
        reader.Manifest.Start is var start && from < start
            ? new(new FeedBatch(from, start, []) { LacksEvents = true })
            : ReadPastCutCommitsAsync(from, limit, null, cancellationToken);

    /// <inheritdoc cref="JournalReader.NumberAtAsync"/>
    public ValueTask<SequenceNumber> NumberAtAsync(JournalOffset offset, CancellationToken cancellationToken) =>
        reader.NumberAtAsync(offset, cancellationToken);

    /// <summary>Reads on for a reader by transaction; waits when there is nothing new.</summary>
    public ValueTask<StepBatch> ReadStepsAsync(
        JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken) =>
        ReadAsync(from, cursor => cursor.ReadStepsAsync(Head, size, filter, cancellationToken), cancellationToken);

    private async ValueTask<T> ReadAsync<T>(JournalOffset from, Func<FeedCursor, ValueTask<T?>> read, CancellationToken cancellationToken)
        where T : class
    {
        await WaitForRecordAsync(from, cancellationToken).ConfigureAwait(false);
        if (_stopped is { } stopped)
            throw stopped;
        var cursor = _cursors.Take(from);
        try
        {
            var batch = await cursor.ReadDurableAsync(read, cancellationToken).ConfigureAwait(false);
            await _cursors.KeepAsync(cursor).ConfigureAwait(false);
            return batch;
        }
        catch
        {
            await cursor.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
