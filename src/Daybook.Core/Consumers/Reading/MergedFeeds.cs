using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Several partitions as one feed, in the book's order by record. Of each partition, one batch at most is read ahead.
/// </summary>
/// <param name="maxRecords">About the most records of a batch.</param>
/// <param name="retries">Reads again after failures that pass.</param>
/// <param name="closing">Ends the waits of the reader.</param>
/// <param name="scheduler">Runs the reads.</param>
/// <param name="memory">Counts the batches. They shrink when it is short, and never wait: the application decides when they end.</param>
internal sealed class MergedFeeds(int maxRecords, Retries retries, BookClosing closing, Scheduler scheduler, MemoryAccount memory)
    : IAsyncDisposable
{
    private readonly MemoryGrant _grant = memory.Holder("readers").Take(0, 0);
    private readonly long _batchBytes = Math.Min(memory.WorkingBytes / 128, JournalReader.MostCacheBytes);
    private readonly Lock _lock = new();
    private readonly List<FeedLane> _lanes = [];
    private readonly Signal _read = new(scheduler);
    private readonly CancellationTokenSource _stop = closing.Link(CancellationToken.None); // also for a reader that was left without an end
    private long _takenBytes;
    private bool _isEndless;

    /// <summary>Tells where a journal's records up to a number end; null to order only what is known to exist.</summary>
    public BoundRequest? Bounds { get; init; }

    /// <summary>Adds a partition, before the first batch is taken.</summary>
    /// <param name="feed">Its feed.</param>
    /// <param name="from">The first record.</param>
    /// <param name="end">Reading ends when every partition has reached its end.</param>
    public void Add(MeasuredFeed feed, JournalOffset from, JournalOffset end)
    {
        _lanes.Add(new FeedLane(feed, from, end));
        _isEndless = end.Value == long.MaxValue;
        ReadAhead(_lanes[^1]);
    }

    /// <summary>The next records, all of one partition.</summary>
    /// <returns>Null when all have ended.</returns>
    public ValueTask<PartitionBatch?> NextAsync(CancellationToken cancellationToken) =>
        _lanes.TrueForAll(static lane => lane.HasEnded) ? new((PartitionBatch?)null)
        : !cancellationToken.IsCancellationRequested && !closing.HasBegun && TryTake() is { } batch ? new(batch)
        : closing.EndsAsync(static (feeds, token) => feeds.TakeAsync(token), this, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _grant.Dispose();
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async ValueTask<PartitionBatch?> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (var lane in _lanes)
            {
                if (lane is { Head: null, Reading: { IsCompleted: true } read })
                    lane.Add(await read.ConfigureAwait(false));
                if (lane.Bounding is { IsCompleted: true } bound)
                    (lane.Bound, lane.Bounding) = (await bound.ConfigureAwait(false), null);
            }
            var batch = TryTake();
            Request(isStalled: batch is null);
            if (batch is not null)
                return batch;
            await _read.WaitForAsync(() => _lanes.Exists(HasInput), cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool HasInput(FeedLane lane) => lane is { Head: null, Reading.IsCompleted: true } or { Bounding.IsCompleted: true };

    private PartitionBatch? TryTake()
    {
        if (_lanes.MinBy(static lane => lane.Head) is not { Head: { } head } least)
            return null;
        var through = SequenceNumber.MaxValue;
        foreach (var other in _lanes)
            through = other == least ? through : SequenceNumber.Min(through, other.Allows(least.Feed.Partition));
        if (through < head)
            return null;
        var batch = least.Take(through);
        if (_takenBytes > 0)
            Count(-_takenBytes); // the reader's loop has referred to its last batch until now
        _takenBytes = least.Head is null ? least.Bytes : 0;
        return new PartitionBatch(least.Feed.Partition, batch);
    }

    /// <summary>One round of requests for bounds covers all that was read.</summary>
    [Unsupervised("The reader gets the results with its next batch.")]
    private void Request(bool isStalled)
    {
        var (least, greatest) = (_lanes.Min(static lane => lane.Head), _lanes.Max(static lane => lane.Last));
        foreach (var lane in _lanes)
        {
            ReadAhead(lane);
            if (isStalled && least is { IsStored: true } && lane is { Bounding: null, HasUnread: false }
                && lane.Bound.NeedsRenewal(lane.Head is null ? null : lane.Last, least.Value, greatest))
                _ = RaiseAsync(lane.Bounding = BoundAsync(lane.Feed.Partition, SequenceNumber.Max(least.Value, greatest), _stop.Token));
        }
    }

    [Unsupervised("The reader gets the result with its next batch.")]
    private void ReadAhead(FeedLane lane)
    {
        if (lane.WantsBatch)
            _ = RaiseAsync(lane.Reading = ReadAsync(lane.Feed, lane.Read, _stop.Token));
    }

    private async Task RaiseAsync(Task request)
    {
        await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _read.Raise();
    }

    /// <summary>A read with an end needs no owner. It then ends with what the journal has, in the same order.</summary>
    private async Task<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken stop)
    {
        try
        {
            return Bounds is null ? SequenceBound.None : _isEndless
                ? await retries.RunAsync(_ => Bounds(partition, seen, stop), isEndless: true, stop).ConfigureAwait(false)
                : await Bounds(partition, seen, stop).ConfigureAwait(false);
        }
        catch (DaybookException) when (!_isEndless)
        {
            return SequenceBound.None;
        }
    }

    private async Task<FeedBatch> ReadAsync(MeasuredFeed feed, JournalOffset from, CancellationToken stop)
    {
        await scheduler.YieldAsync().ConfigureAwait(false); // the reader has the last batch meanwhile
        return await retries.RunAsync(_ => ReadCountedAsync(feed, from, stop), isEndless: true, stop).ConfigureAwait(false);
    }

    private async ValueTask<FeedBatch> ReadCountedAsync(MeasuredFeed feed, JournalOffset from, CancellationToken stop)
    {
        var limit = new ReadLimit(maxRecords, _grant.Holder.Share.Offer(ReadLimit.LeastBytes, _batchBytes));
        var batch = await feed.ReadAsync(from, limit, stop).ConfigureAwait(false);
        Count(EventWeight.Of(batch));
        return batch;
    }

    private void Count(long bytes)
    {
        lock (_lock)
            _grant.Resize(_grant.Bytes + bytes);
    }
}

/// <summary>A batch, and where it comes from.</summary>
internal sealed record PartitionBatch(PartitionId Partition, FeedBatch Batch);

/// <inheritdoc cref="IStepSource.BoundAsync"/>
internal delegate ValueTask<SequenceBound> BoundRequest(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken);
