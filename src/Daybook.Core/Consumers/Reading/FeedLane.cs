using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Consumers;

/// <summary>One partition of <see cref="MergedFeeds"/>: the batch that is being handed out, and what was requested after it.</summary>
/// <param name="feed">Its feed.</param>
/// <param name="from">The first record.</param>
/// <param name="end">How far the reader wants to read.</param>
internal sealed class FeedLane(MeasuredFeed feed, JournalOffset from, JournalOffset end)
{
    private FeedBatch? _batch;
    private IReadOnlyList<RecordedEvent> _events = [];
    private int _index;
    private JournalOffset _cursor = from;

    public MeasuredFeed Feed => feed;

    public Task<FeedBatch>? Reading { get; set; }

    public Task<SequenceBound>? Bounding { get; set; }

    public SequenceBound Bound { get; set; }

    /// <summary>The offset after its batch.</summary>
    public JournalOffset Read => _batch?.Next ?? _cursor;

    /// <summary>The place of the next event; the least value for a batch without any, and null without a batch.</summary>
    public SequenceNumber? Head { get; private set; }

    /// <summary>The place of the last event that was read.</summary>
    public SequenceNumber Last { get; private set; }

    /// <summary>The <see cref="EventWeight"/> of its batch.</summary>
    public long Bytes { get; private set; }

    public bool HasEnded => _cursor >= end;

    /// <summary>Whether records are known to exist that were not read yet.</summary>
    public bool HasUnread => Read < Bound.End || (Read < feed.End && Read < end);

    public bool WantsBatch => Reading is null && (Read < end || HasUnread);

    /// <summary>The last place that another partition may deliver before this one. Below level 0.5.0, owners give no bounds.</summary>
    public SequenceNumber Allows(PartitionId other) =>
        Head is { } head ? head.Plus(other.Value < feed.Partition.Value ? 0 : -1)
        : !HasUnread && Bound.Clears(Read) is { } through ? SequenceNumber.Max(through, SequenceNumber.EndOf(0))
        : default;

    public void Add(FeedBatch batch)
    {
        (_batch, _events, _index, Reading, Bytes) = (batch, batch.WithCopies ?? batch.Events, 0, null, EventWeight.Of(batch));
        (Head, Last) = _events is [var first, ..] ? (first.Sequence, _events[^1].Sequence) : (default(SequenceNumber), Last);
    }

    /// <summary>Takes the records up to a place. All events of a record have the same place.</summary>
    public FeedBatch Take(SequenceNumber through)
    {
        var (batch, events, start, first) = (_batch!, _events, _index, _cursor);
        while (_index < events.Count && events[_index].Sequence <= through)
            _index++;
        if (_index < events.Count)
            (_cursor, Head) = (events[_index].Position.Offset, events[_index].Sequence);
        else
            (_cursor, Head, _batch, _events) = (batch.Next, null, null, []);
        return _index - start == events.Count ? batch
            : TagCopies.Batch(first, _cursor, [.. events.Take(start.._index)])
                with { HasCutCommit = batch.HasCutCommit, ExpiredStreams = batch.ExpiredStreams };
    }
}
