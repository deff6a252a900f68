using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>Reads each journal once for all merges of a process that are near its end. Safe for many threads.</summary>
internal sealed class SharedSteps
{
    /// <summary>Between fetches that keep failing although the partition responds.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly PartitionRouter _router;
    private readonly RoutedPartitions? _routed;
    private readonly OwnerPolls? _polls;
    private readonly TimeProvider _time;
    private readonly StepTail[] _tails;

    /// <summary>By partition, whether a fetch from this process's own feed is running.</summary>
    private readonly bool[] _isFetching;

    private long _lastReader;
    private int _readers;

    /// <param name="router">The partitions of this process.</param>
    /// <param name="routed">Reaches those of others; null without a network.</param>
    /// <param name="memory">Counts the tails.</param>
    /// <param name="time">The book's clock.</param>
    public SharedSteps(PartitionRouter router, RoutedPartitions? routed, MemoryAccount memory, TimeProvider time)
    {
        var holder = memory.Holder("shared-steps");
        _router = router;
        _routed = routed;
        _time = router.Scheduler.RunningClock(time);
        _polls = routed is null ? null : new OwnerPolls(routed, LastReader, router.Scheduler, _time);
        _tails = [.. Enumerable.Range(0, router.Map.Count).Select(number => new StepTail(new(number), holder, router.Scheduler))];
        _isFetching = new bool[_tails.Length];
    }

    /// <summary>Whether the polls keep <see cref="HeadOf"/> current for the partitions of other processes.</summary>
    public bool PollsOwners => _routed is not null;

    /// <returns>Null in a client of silos, which owns no partitions and does not know the book's level.</returns>
    public static SharedSteps? For(IPartitionClient partitions, MemoryAccount memory, TimeProvider time) => partitions switch
    {
        RoutedPartitions routed => new(routed.Router, routed, memory, time),
        LocalPartitionClient local => new(local.Router, null, memory, time),
        _ => null,
    };

    /// <inheritdoc cref="StepTail.Head"/>
    public JournalOffset HeadOf(PartitionId partition) => _tails[partition.Value].Head;

    /// <summary>Adds a reader. It leaves when it is disposed.</summary>
    /// <param name="own">Reads what the tails do not have.</param>
    /// <param name="extents">The journals as it has measured them.</param>
    public Reader Join(IStepSource own, JournalExtent[] extents)
    {
        foreach (var (tail, extent) in _tails.Zip(extents))
            tail.NoteHead(extent.End);
        Interlocked.Increment(ref _readers);
        return new Reader(this, own, Interlocked.Increment(ref _lastReader));
    }

    private long LastReader() => Interlocked.Read(ref _lastReader);

    /// <summary>A lone reader needs no tail of a partition that stays here. Its own read of one that moves would keep polling it.</summary>
    private bool IsShared(PartitionId partition) =>
        _router.Owns(partition) ? Volatile.Read(ref _readers) > 1 || (PollsOwners && !_router.Clock.IsSole) : PollsOwners;

    [Unsupervised("The readers of the tail wait for the fetch, and report their own failures.")]
    private void Fetch(StepTail tail)
    {
        if (_router.FeedOf(tail.Partition) is { } feed)
        {
            if (!Interlocked.Exchange(ref _isFetching[tail.Partition.Value], true))
                _ = FetchAsync(tail, feed);
        }
        else if (PollsOwners)
        {
            _polls!.Add(tail);
        }
        else
        {
            tail.Wake();
        }
    }

    private async Task FetchAsync(StepTail tail, PartitionFeed feed)
    {
        try
        {
            if (tail.Wanted is not { } from)
                return;
            await feed.WaitForRecordAsync(from, _router.Closing.Token).ConfigureAwait(false);
            var reader = LastReader();
            var batch = await feed.ReadStepsAsync(from, OwnerStepsRpc.Size, filter: null, _router.Closing.Token).ConfigureAwait(false);
            tail.Add(from, batch, feed.Head, reader);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            tail.NoteHead(feed.Head);
            tail.Fail();
        }
        finally
        {
            Volatile.Write(ref _isFetching[tail.Partition.Value], false);
            tail.Wake(); // a reader may have asked for the next fetch before the flag was cleared
        }
    }

    /// <summary>The journals as one merge reads them.</summary>
    internal sealed class Reader(SharedSteps shared, IStepSource own, long number) : IStepSource, IDisposable
    {
        private bool _isDisposed;

        public async ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken)
        {
            var extent = await own.MeasureAsync(partition, cancellationToken).ConfigureAwait(false);
            shared._tails[partition.Value].NoteHead(extent.End);
            return extent;
        }

        public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
            own.BoundAsync(partition, seen, cancellationToken);

        public async ValueTask<StepBatch> ReadAsync(
            PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
        {
            var tail = shared._tails[partition.Value];
            while (shared.IsShared(partition))
            {
                var turn = tail.Ask(number, from, size, isFiltered: filter is not null);
                if (Volatile.Read(ref _isDisposed))
                {
                    tail.Leave(number); // it may have asked after its disposal
                    throw new OperationCanceledException();
                }
                if (turn.Batch is { } batch)
                    return batch;
                if (turn.WaitsAt is not { } version)
                    break;
                await WaitAsync(tail, from, version, cancellationToken).ConfigureAwait(false);
            }
            var read = await own.ReadAsync(partition, from, size, filter, cancellationToken).ConfigureAwait(false);
            tail.NoteHead(read.Next);
            return read;
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, true))
                return;
            Interlocked.Decrement(ref shared._readers);
            foreach (var tail in shared._tails)
                tail.Leave(number);
        }

        /// <summary>After a failed fetch, a measurement follows the partition to its next owner, or throws the reason why it cannot.
        /// </summary>
        private async ValueTask WaitAsync(StepTail tail, JournalOffset from, long version, CancellationToken cancellationToken)
        {
            var failures = tail.Failures;
            shared.Fetch(tail);
            await tail.WaitAsync(version, cancellationToken).ConfigureAwait(false);
            if (tail.Failures <= failures)
                return;
            var extent = await MeasureAsync(tail.Partition, cancellationToken).ConfigureAwait(false);
            if (failures > 0 && extent.End <= from)
                await shared._router.Scheduler.DelayAsync(s_pause, shared._time, cancellationToken).ConfigureAwait(false);
        }
    }
}
