using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// The events of a partition that a reaction has read and not finished. An event waits in a queue for each of its streams, and is ready
/// when it is the first in all of them. Not thread-safe.
/// </summary>
internal sealed class WaitingEvents
{
    private readonly LinkedList<Entry> _inOrder = new();
    private readonly Dictionary<string, Queue<Entry>> _streams = new(StringComparer.Ordinal);

    /// <summary>The offset of the first record that may have events that were not added yet.</summary>
    public JournalOffset Unread { get; set; }

    public int Count => _inOrder.Count;

    /// <summary>The stored size of their bodies.</summary>
    public long Bytes { get; private set; }

    /// <summary>The low watermark: every event before this offset is finished.</summary>
    public JournalOffset Watermark => _inOrder.First?.Value.Event.Recorded.Position.Offset ?? Unread;

    /// <summary>The streams that an event is in: its own, and those of its other tags.</summary>
    public static string[] StreamsOf(RecordedEvent recorded) =>
        recorded.Tags is { } tags ? [.. tags.Append(recorded.Stream.Value).Distinct(StringComparer.Ordinal)] : [recorded.Stream.Value];

    /// <summary>Adds the next event of the partition.</summary>
    /// <returns>Its entry if it is ready; otherwise null.</returns>
    public Entry? Add(ProjectedEvent projected)
    {
        var entry = new Entry(projected);
        _inOrder.AddLast(entry.Node);
        Bytes += projected.Recorded.Data.Length;
        foreach (var stream in entry.Streams)
        {
            if (_streams.TryGetValue(stream, out var queue))
                entry.Blockers++;
            else
                _streams.Add(stream, queue = new());
            queue.Enqueue(entry);
        }
        Unread = projected.Recorded.Position.Offset; // its record may have more events
        return entry.Blockers == 0 ? entry : null;
    }

    /// <summary>Removes an event that was ready.</summary>
    /// <returns>The events that have become ready.</returns>
    public List<Entry> Finish(Entry entry)
    {
        var ready = new List<Entry>();
        _inOrder.Remove(entry.Node);
        Bytes -= entry.Event.Recorded.Data.Length;
        foreach (var stream in entry.Streams)
        {
            var queue = _streams[stream];
            queue.Dequeue();
            if (!queue.TryPeek(out var next))
                _streams.Remove(stream);
            else if (--next.Blockers == 0)
                ready.Add(next);
        }
        return ready;
    }

    internal sealed class Entry
    {
        public Entry(ProjectedEvent projected) => (Event, Streams, Node) = (projected, StreamsOf(projected.Recorded), new(this));

        public ProjectedEvent Event { get; }

        public string[] Streams { get; }

        public LinkedListNode<Entry> Node { get; }

        /// <summary>In how many of its streams it is not the first.</summary>
        public int Blockers { get; set; }
    }
}
