using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Reads the journals for a merge, one batch of each at a time, and tries again after failures that pass.</summary>
/// <param name="source">The journals.</param>
/// <param name="readers">Has the rules, retries and threads.</param>
internal sealed class StepFetcher(IStepSource source, TransactionReaders readers)
    : IAsyncDisposable
{
    private readonly ReadAhead _memory = new(readers.Feeds.Memory, readers.Feeds.Partitions);
    private readonly Task<StepBatch>?[] _reading = new Task<StepBatch>?[readers.Feeds.Partitions];
    private readonly Task<SequenceBound>?[] _bounding = new Task<SequenceBound>?[readers.Feeds.Partitions];
    private readonly ReadFailure?[] _failures = new ReadFailure?[readers.Feeds.Partitions];
    private readonly Signal _read = new(readers.Scheduler);
    private readonly CancellationTokenSource _stop = readers.Feeds.Closing.Link(CancellationToken.None);

    /// <summary>Its place among the readers that share their reads, which it gives up when it is disposed.</summary>
    public IDisposable? Shared { get; init; }

    /// <summary>Whether a batch or a bound has arrived.</summary>
    public bool HasInput => Array.Exists(_reading, static read => read is { IsCompleted: true })
        || Array.Exists(_bounding, static bound => bound is { IsCompleted: true });

    /// <summary>Why a partition cannot be read now; null if it can.</summary>
    public ReadFailure? FailureOf(PartitionId partition) => Volatile.Read(ref _failures[partition.Value]);

    /// <summary>Gives a merge the batches that have arrived.</summary>
    /// <exception cref="DaybookException">A read has failed for good.</exception>
    public async ValueTask DeliverAsync(TransactionMerge merge)
    {
        readers.Feeds.Closing.Check();
        for (var i = 0; i < _reading.Length; i++)
        {
            if (_bounding[i] is { IsCompleted: true } bound)
                (merge.Lanes[i].Bound, _bounding[i]) = (await bound.ConfigureAwait(false), null);
            if (_reading[i] is not { IsCompleted: true } read)
                continue;
            _memory.Deliver(merge.Lanes[i], await read.ConfigureAwait(false));
            _reading[i] = null;
        }
    }

    /// <summary>Starts the reads that a merge wants.</summary>
    [Unsupervised("The reader gets the results with its next run.")]
    public void Request(TransactionMerge merge)
    {
        _memory.Count(merge);
        for (var i = 0; i < _reading.Length; i++)
        {
            var lane = merge.Lanes[i];
            if (_bounding[i] is null && merge.Order.WantedOf(lane) is { } wanted)
                _ = RaiseAsync(_bounding[i] = BoundAsync(lane.Partition, wanted, _stop.Token));
            if (_reading[i] is not null || !merge.Wants(lane) || _memory.Reserve(lane) is not { } size)
                continue;
            // Among the records that re-partitioning placed, any may be a part of a transaction that a census has counted.
            var ranges = lane.Read >= lane.Extent.CopiedEnd ? readers.Rules.Ranges : null;
            _ = RaiseAsync(_reading[i] = FetchAsync(lane.Partition, lane.Read, size, readers.Rules.Limit, ranges, _stop.Token));
        }
    }

    /// <summary>Waits until a read has ended.</summary>
    public ValueTask WaitAsync(CancellationToken cancellationToken) =>
        _read.WaitForAsync(() => HasInput, cancellationToken);

    /// <summary>Counts the branches that a merge has not delivered, by reading ahead of it, and past its limit.</summary>
    public async ValueTask<BranchCensus> CountAsync(TransactionMerge merge, CancellationToken cancellationToken)
    {
        var census = new BranchCensus();
        foreach (var pass in census.Passes(merge.IsInCopies))
            await ReadAheadAsync(merge, pass, cancellationToken).ConfigureAwait(false);
        return census;
    }

    public async ValueTask DisposeAsync()
    {
        _memory.Dispose();
        Shared?.Dispose();
        await readers.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        _stop.Dispose();
    }

    private async ValueTask ReadAheadAsync(TransactionMerge merge, Action<JournalStep> take, CancellationToken cancellationToken)
    {
        var from = merge.Output.Now;
        foreach (var (partition, extent) in merge.Lanes.Select(lane => (lane.Partition, lane.Extent)))
        {
            var end = merge.IsInCopies ? extent.CopiedEnd
                : (await RetryAsync(partition, () => source.MeasureAsync(partition, cancellationToken), cancellationToken)
                    .ConfigureAwait(false)).End;
            for (var next = from.LowestOf(partition); next < end;)
            {
                var batch = await FetchAsync(partition, next, _memory.MaxRecords, limit: null, ranges: null, cancellationToken)
                    .ConfigureAwait(false);
                foreach (var step in batch.Steps.Where(step => step.Position.Offset < end && !from.Covers(step.Position)))
                    take(step);
                next = batch.Next;
            }
        }
    }

    private Task<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber wanted, CancellationToken cancellationToken) =>
        RetryAsync(partition, () => source.BoundAsync(partition, wanted, cancellationToken), cancellationToken).AsTask();

    private async Task RaiseAsync(Task read)
    {
        await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _read.Raise();
    }

    private async Task<StepBatch> FetchAsync(
        PartitionId partition, JournalOffset from, ReadLimit size, BuildLimit? limit, Func<RangeFilter?>? ranges,
        CancellationToken cancellationToken)
    {
        await readers.Scheduler.YieldAsync().ConfigureAwait(false); // the reader has the last run meanwhile
        return await RetryAsync(partition, ReadAsync, cancellationToken).ConfigureAwait(false);

        ValueTask<StepBatch> ReadAsync() => limit is not null ? limit.ReadAsync(source, partition, from, size, cancellationToken)
            : ranges is null ? source.ReadAsync(partition, from, size, filter: null, cancellationToken)
            : RangeFilter.ReadAsync(ranges, filter => source.ReadAsync(partition, from, size, filter, cancellationToken));
    }

    private ValueTask<T> RetryAsync<T>(PartitionId partition, Func<ValueTask<T>> read, CancellationToken cancellationToken) =>
        readers.Retries.RunAsync(
            async _ =>
            {
                try
                {
                    // An idle journal does not answer, so after a failure only a measurement shows that it is back.
                    if (FailureOf(partition) is not null)
                        await readers.AskAsync(partition, () => source.MeasureAsync(partition, cancellationToken)).ConfigureAwait(false);
                    Volatile.Write(ref _failures[partition.Value], null);
                    return await readers.AskAsync(partition, read).ConfigureAwait(false);
                }
                catch (DaybookException e)
                {
                    Volatile.Write(ref _failures[partition.Value], new(e, FailureOf(partition)?.Since ?? readers.Time.GetUtcNow()));
                    throw;
                }
            },
            isEndless: true, cancellationToken);
}

/// <summary>The last error in reading a partition, and when the errors began.</summary>
internal sealed record ReadFailure(DaybookException Error, DateTimeOffset Since);
