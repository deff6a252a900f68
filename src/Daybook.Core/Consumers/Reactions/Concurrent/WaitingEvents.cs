using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The events of a partition that a reaction has read and not finished, in a queue for each stream. Not thread-safe.</summary>
internal sealed class WaitingEvents
{
    private readonly LinkedList<ProjectedEvent> _inOrder = new();
    private readonly Dictionary<StreamId, Queue<LinkedListNode<ProjectedEvent>>> _streams = [];

    /// <summary>The offset of the first record that may have events that were not added yet.</summary>
    public JournalOffset Unread { get; set; }

    public int Count => _inOrder.Count;

    public int Streams => _streams.Count;

    public RecordedEvent? Oldest => _inOrder.First?.Value.Recorded;

    /// <summary>The low watermark: every event before this offset is finished.</summary>
    public JournalOffset Watermark => Oldest?.Position.Offset ?? Unread;

    /// <summary>Adds the next event of the partition.</summary>
    /// <returns>Whether it is the only one of its stream.</returns>
    public bool Add(ProjectedEvent projected)
    {
        var stream = projected.Recorded.Stream;
        if (!_streams.TryGetValue(stream, out var queue))
            _streams.Add(stream, queue = new());
        queue.Enqueue(_inOrder.AddLast(projected));
        Unread = projected.Recorded.Position.Offset; // its record may have more events
        return queue.Count == 1;
    }

    /// <summary>Removes the first event of a stream.</summary>
    /// <returns>The next one; null if the stream has none.</returns>
    public ProjectedEvent? Finish(StreamId stream)
    {
        var queue = _streams[stream];
        _inOrder.Remove(queue.Dequeue());
        if (queue.TryPeek(out var next))
            return next.Value;
        _streams.Remove(stream);
        return null;
    }
}
