using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Waits for the idle journals of other processes with one poll to each process, however many partitions and readers there are. Safe for
/// many threads.
/// </summary>
internal sealed class IdleJournals(RemotePartitions owners, CurrentLevel level, Scheduler scheduler)
{
    /// <summary>If a poll takes longer, its readers go back to their own requests, which follow a partition to its next owner.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    /// <summary>The readers of each group of partitions. They and their polls are guarded by <see cref="_lock"/>.</summary>
    private readonly Dictionary<int, Watch> _watches = [];

    /// <summary>Returns when the record at a position may exist, or the partition may have another owner. It reports no failures.</summary>
    public async ValueTask WaitAsync(Position next, CancellationToken cancellationToken)
    {
        if (level.Value < BookLevels.V06)
            return;
        var reader = new Reader(next);
        try
        {
            while (true)
            {
                var poll = Join(reader, out var isNew);
                if (isNew)
                    Start(poll, next.Partition);

                // A task that several callers await directly would continue elsewhere than on the scheduler.
                await Task.WhenAny(poll.Heads.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
                var heads = await poll.Heads.Task.ConfigureAwait(false);
                if (heads?.ContainsKey(next.Partition) is false)
                    owners.Groups.Leave(next.Partition, poll.Group);
                if (!reader.IsIdleAt(heads))
                    return;
            }
        }
        finally
        {
            lock (_lock)
                reader.Watch?.Readers.Remove(reader);
        }
    }

    /// <summary>A reader that the running poll does not cover starts another for all. The earlier one ends by itself.</summary>
    private Poll Join(Reader reader, out bool isNew)
    {
        var (partition, offset) = reader.Next;
        var known = owners.Groups.Of(partition);
        var group = known == OwnerGroups.Unknown ? OwnerGroups.Alone(partition) : known;
        lock (_lock)
        {
            if (!_watches.TryGetValue(group, out var watch))
                _watches[group] = watch = new Watch();
            reader.Watch?.Readers.Remove(reader);
            reader.Watch = watch;
            watch.Readers.Add(reader);
            isNew = watch.Latest is not { Heads.IsSettled: false } running
                || !running.Awaited.TryGetValue(partition, out var awaited) || awaited > offset;
            if (isNew)
                watch.Latest = new Poll(group, watch, watch.LowestOffsets(), new(scheduler));
            return watch.Latest!;
        }
    }

    [Unsupervised("Its readers wait for it, and report their own failures.")]
    private void Start(Poll poll, PartitionId through) => _ = PollAsync(poll, through);

    private async Task PollAsync(Poll poll, PartitionId through)
    {
        Dictionary<PartitionId, JournalOffset>? heads = null;
        try
        {
            heads = await owners.AskOnceAsync(new HeadsRpc(through, poll.Awaited), s_timeout).ConfigureAwait(false);
            owners.Groups.Learn(heads.Keys);
            lock (_lock) // or the next poll would return at once for them
                poll.Watch.Readers.RemoveWhere(reader => !reader.IsIdleAt(heads));
        }
        catch (DaybookException)
        {
            // Each reader repeats its own request.
        }
        finally
        {
            poll.Heads.TrySetResult(heads);
        }
    }

    private sealed class Reader(Position next)
    {
        public Position Next => next;

        public Watch? Watch { get; set; }

        public bool IsIdleAt(Dictionary<PartitionId, JournalOffset>? heads) =>
            heads is not null && heads.TryGetValue(next.Partition, out var head) && head <= next.Offset;
    }

    private sealed class Watch
    {
        public HashSet<Reader> Readers { get; } = [];

        public Poll? Latest { get; set; }

        public Dictionary<PartitionId, JournalOffset> LowestOffsets() => Readers
            .GroupBy(reader => reader.Next.Partition, reader => reader.Next.Offset)
            .ToDictionary(offsets => offsets.Key, offsets => offsets.MinBy(offset => offset.Value));
    }

    /// <summary>One request. Its heads are null if it has failed.</summary>
    private sealed record Poll(
        int Group, Watch Watch, Dictionary<PartitionId, JournalOffset> Awaited, Promise<Dictionary<PartitionId, JournalOffset>?> Heads);
}
