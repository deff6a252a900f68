using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>The events of all partitions of a book.</summary>
/// <param name="feeds">The partitions, measured when the command began.</param>
internal sealed class BookEvents(IReadOnlyList<MeasuredFeed> feeds)
{
    private const int FewestRecords = 256;
    private const int BatchRecords = 1024;

    /// <summary>How many events are kept beyond those that are asked for, so that a wrong time among them is recognized.</summary>
    private const int EarlierEvents = 4096;

    /// <summary>All that there were, partition by partition. What was truncated or has expired is left out.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(CancellationToken cancellationToken) =>
        feeds.ToAsyncEnumerable().SelectMany(feed => ReadAsync(feed, feed.Start, cancellationToken));

    /// <summary>Those of one partition before an offset.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(PartitionId partition, JournalOffset end, CancellationToken cancellationToken)
    {
        var feed = feeds.First(each => each.Partition == partition);
        return ReadAsync(feed with { End = end }, feed.Start, cancellationToken);
    }

    /// <summary>The last events that are wanted. Each partition keeps its order, and times only merge the partitions.</summary>
    public async Task<IReadOnlyList<RecordedEvent>> LastAsync(int count, Func<RecordedEvent, bool> wanted,
        CancellationToken cancellationToken)
    {
        var last = new List<(RecordedEvent Event, DateTimeOffset Time)>();
        foreach (var feed in feeds)
        {
            var clock = new JournalClock(TimeProvider.System.GetUtcNow());
            foreach (var recorded in await LastAsync(feed, count, wanted, cancellationToken).ConfigureAwait(false))
            {
                clock.Add(recorded.Metadata.Time);
                last.Add((recorded, clock.Latest));
            }
        }
        return [.. last.OrderBy(each => each.Time).TakeLast(count).Select(each => each.Event)];
    }

    /// <summary>What is recorded after that, without an end.</summary>
    public async IAsyncEnumerable<RecordedEvent> FollowAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var scheduler = Scheduler.ThreadPool;
        var merged = new MergedFeeds(BatchRecords, new Retries(TimeSpan.FromSeconds(30), scheduler, TimeProvider.System), new BookClosing(),
            scheduler, MemoryAccount.Unlimited());
        await using var disposing = merged.ConfigureAwait(false);
        foreach (var feed in feeds)
            merged.Add(feed, feed.End, new JournalOffset(long.MaxValue));
        while (await merged.NextAsync(cancellationToken).ConfigureAwait(false) is { } next)
        {
            foreach (var recorded in next.Batch.Events)
                yield return recorded;
        }
    }

    /// <summary>Reads a stretch before the end, and a longer one while it holds too few.</summary>
    private static async Task<IReadOnlyList<RecordedEvent>> LastAsync(
        MeasuredFeed feed, int count, Func<RecordedEvent, bool> wanted, CancellationToken cancellationToken)
    {
        for (var records = Math.Max(FewestRecords, 2L * count); ; records *= 8)
        {
            var from = new JournalOffset(Math.Max(feed.Start.Value, feed.End.Value - records));
            var found = await ReadAsync(feed, from, cancellationToken).Where(wanted)
                .TakeLast(int.CreateSaturating((long)count + EarlierEvents)).ToListAsync(cancellationToken).ConfigureAwait(false);
            if (found.Count >= count || from == feed.Start)
                return found;
        }
    }

    private static async IAsyncEnumerable<RecordedEvent> ReadAsync(MeasuredFeed feed, JournalOffset from,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var next = from; next < feed.End;)
        {
            var batch = await feed.ReadAsync(next, BatchRecords, cancellationToken).ConfigureAwait(false);
            foreach (var recorded in batch.Events.Where(recorded => recorded.Position.Offset < feed.End))
                yield return recorded;
            next = batch.Next;
        }
    }
}
