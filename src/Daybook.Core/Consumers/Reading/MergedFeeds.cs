using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Several partitions as one feed: each in its order, and whichever has something comes next. Of each partition one batch at most is read
/// ahead; it is not read on before that was taken.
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
    private readonly Queue<Run> _ready = [];
    private readonly Signal _read = new(scheduler);
    private readonly CancellationTokenSource _stop = closing.Link(CancellationToken.None); // also for a reader that was left without an end
    private long _takenBytes;
    private int _open;

    /// <summary>Begins to read a partition; does nothing when there is nothing to read.</summary>
    /// <param name="feed">Its feed.</param>
    /// <param name="from">The first record.</param>
    /// <param name="end">Reading ends with the batch that reaches this offset.</param>
    [Unsupervised("The reader gets the result with its next batch.")]
    public void Add(MeasuredFeed feed, JournalOffset from, JournalOffset end)
    {
        if (from >= end)
            return;
        _open++;
        _ = ReadAsync(feed, from, end);
    }

    /// <summary>The next batch of any partition.</summary>
    /// <returns>Null when all have ended.</returns>
    public ValueTask<MergedBatch?> NextAsync(CancellationToken cancellationToken) =>
        _open == 0 ? new((MergedBatch?)null) : closing.EndsAsync(static (feeds, token) => feeds.TakeAsync(token), this, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _grant.Dispose();
        await scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async ValueTask<MergedBatch?> TakeAsync(CancellationToken cancellationToken)
    {
        Run run = default;
        await _read.WaitForAsync(() => TryTake(out run), cancellationToken).ConfigureAwait(false);
        var batch = await run.Reading.ConfigureAwait(false);
        Count(-_takenBytes); // the reader's loop has referred to its last batch until now
        _takenBytes = EventWeight.Of(batch);
        _open--;
        Add(run.Feed, batch.Next, run.End);
        return new MergedBatch(run.Feed.Partition, batch);
    }

    private bool TryTake(out Run run)
    {
        lock (_lock)
            return _ready.TryDequeue(out run);
    }

    private async Task ReadAsync(MeasuredFeed feed, JournalOffset from, JournalOffset end)
    {
        var stop = _stop.Token;
        await scheduler.YieldAsync().ConfigureAwait(false); // the reader has the last batch meanwhile
        var reading = retries.RunAsync(_ => ReadCountedAsync(feed, from, stop), isEndless: true, stop).AsTask();
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
            _ready.Enqueue(new Run(feed, reading, end));
        _read.Raise();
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

    private readonly record struct Run(MeasuredFeed Feed, Task<FeedBatch> Reading, JournalOffset End);
}

/// <summary>A batch, and where it comes from.</summary>
internal sealed record MergedBatch(PartitionId Partition, FeedBatch Batch);
