using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>
/// Fills the tails of other processes' journals with one poll to each process, however many partitions and readers there are. A poll is
/// repeated for as long as its tails want records. Safe for many threads.
/// </summary>
/// <param name="routed">The partitions of all processes.</param>
/// <param name="lastReader">Returns the number of the last reader that has joined.</param>
/// <param name="scheduler">Runs the polls.</param>
/// <param name="time">Measures their pauses.</param>
[Unsupervised("The readers of a tail wait for its poll, and report their own failures.")]
internal sealed class OwnerPolls(RoutedPartitions routed, Func<long> lastReader, Scheduler scheduler, TimeProvider time)
{
    /// <summary>If a poll takes longer, its readers ask their own partitions, which follows each to its next owner.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    /// <summary>Limits all polls of a process to about 10,000 a second, so that more silos mean larger responses.</summary>
    private static readonly TimeSpan s_intervalPerOwner = TimeSpan.FromMicroseconds(100);

    /// <summary>No timer can measure less.</summary>
    private static readonly TimeSpan s_leastPause = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();

    /// <summary>The latest poll of each group of partitions, until it has ended.</summary>
    private readonly Dictionary<int, Poll> _latest = [];

    /// <summary>The latest poll of each tail; null while the tail is in <see cref="_queued"/>.</summary>
    private readonly Dictionary<StepTail, Poll?> _polls = [];

    private readonly List<StepTail> _queued = [];

    private OwnerGroups Groups => routed.Remote.Groups;

    /// <summary>Includes a tail in the polls. The tails that one step of a merge wants are polled together.</summary>
    public void Add(StepTail tail)
    {
        lock (_lock)
        {
            if (!_polls.TryAdd(tail, null))
                return;
            _queued.Add(tail);
            if (_queued.Count > 1)
                return;
        }
        _ = StartAsync();
    }

    private async Task StartAsync()
    {
        await scheduler.YieldAsync().ConfigureAwait(false);
        List<Poll> started = [];
        lock (_lock)
        {
            foreach (var group in _queued.GroupBy(GroupOf))
            {
                if (Begin(group.Key, group) is { } poll)
                    started.Add(poll);
            }
            _queued.Clear();
        }
        foreach (var poll in started)
            _ = RunAsync(poll);
    }

    /// <summary>A new poll takes over the tails of the running one, which ends by itself. Call it under the lock.</summary>
    private Poll? Begin(int group, IEnumerable<StepTail> added)
    {
        var running = _latest.GetValueOrDefault(group);
        var poll = new Poll(group);
        foreach (var tail in added.Concat(running?.Asked.Keys.Where(each => IsIn(each, running)) ?? []))
        {
            if (tail.Wanted is not { } from)
            {
                _polls.Remove(tail);
                continue;
            }
            poll.Asked[tail] = from;
            _polls[tail] = poll;
        }
        return poll.Asked.Count == 0 ? null : _latest[group] = poll;
    }

    private async Task RunAsync(Poll poll)
    {
        var start = time.GetTimestamp();
        var response = await TryAskAsync(poll).ConfigureAwait(false);
        var pause = (s_intervalPerOwner * _latest.Count) - time.GetElapsedTime(start);
        if (response is not null && pause >= s_leastPause)
            await scheduler.DelayAsync(pause, time).ConfigureAwait(false);

        foreach (var tail in End(poll))
        {
            if (response is null)
                tail.Fail();
            else if (!response.TryGetValue(tail.Partition, out var found) || routed.Router.Owns(tail.Partition))
                Separate(tail, poll);
            else if (found.Batch is null)
                tail.Fail();
            else if (tail.Wanted is not null)
                Add(tail);
        }
    }

    /// <returns>Null if the poll has failed.</returns>
    private async Task<Dictionary<PartitionId, OwnedSteps>?> TryAskAsync(Poll poll)
    {
        var wanted = poll.Asked.ToDictionary(each => each.Key.Partition, each => each.Value);
        var through = wanted.Keys.First();
        var reader = lastReader();
        try
        {
            var response = await routed.Remote.AskOnceAsync(new OwnerStepsRpc(through, wanted), s_timeout).ConfigureAwait(false);
            Groups.Learn(response.Keys);
            foreach (var (tail, from) in poll.Asked)
            {
                if (response.GetValueOrDefault(tail.Partition) is (var head, { } batch))
                    tail.Add(from, batch, head, reader);
            }
            return response.ContainsKey(through) ? response : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Groups.Isolate(through); // so that it delays the others only once
            return null;
        }
    }

    /// <returns>The tails that no later poll has taken over.</returns>
    private List<StepTail> End(Poll poll)
    {
        lock (_lock)
        {
            if (_latest.GetValueOrDefault(poll.Group) == poll)
                _latest.Remove(poll.Group);
            var ended = poll.Asked.Keys.Where(tail => IsIn(tail, poll)).ToList();
            ended.ForEach(tail => _polls.Remove(tail));
            return ended;
        }
    }

    /// <summary>The partition has moved, perhaps to this process. Its readers choose how to fetch it.</summary>
    private void Separate(StepTail tail, Poll poll)
    {
        Groups.Leave(tail.Partition, poll.Group);
        tail.Wake();
    }

    private bool IsIn(StepTail tail, Poll poll) => _polls.GetValueOrDefault(tail) == poll;

    private int GroupOf(StepTail tail) =>
        Groups.Of(tail.Partition) is var known and not OwnerGroups.Unknown ? known : OwnerGroups.Alone(tail.Partition);

    /// <summary>One request.</summary>
    private sealed class Poll(int group)
    {
        public int Group => group;

        /// <summary>The first record that each tail wants.</summary>
        public Dictionary<StepTail, JournalOffset> Asked { get; } = [];
    }
}
