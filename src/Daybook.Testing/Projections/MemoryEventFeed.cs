using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Testing.Projections;

/// <summary>
/// A thread-safe, in-memory source of one partition's events, for testing code that consumes events. Events are not serialized; use
/// <see cref="Decoder"/> to get the original objects back.
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="epoch">The epoch of its owner; default 1.</param>
/// <param name="scheduler">The scheduler that resumes waiting readers, or null for the thread pool.</param>
public sealed class MemoryEventFeed(PartitionId partition, long epoch = 1, Scheduler? scheduler = null) : IEventFeed
{
    private static readonly ConditionalWeakTable<RecordedEvent, object> Bodies = [];

    private readonly Lock _lock = new();
    private readonly List<RecordedEvent[]> _records = [];
    private readonly Dictionary<string, long> _versions = [];
    private readonly Signal _changed = new(scheduler ?? Scheduler.ThreadPool);
    private Exception? _failure;

    /// <summary>
    /// Converts an event read from any <see cref="MemoryEventFeed"/> back to the object that the test passed to <see cref="Append"/>.
    /// </summary>
    public static IEventDecoder Decoder { get; } = new BodyDecoder();

    /// <inheritdoc/>
    public PartitionId Partition { get; } = partition;

    /// <inheritdoc/>
    public Epoch Epoch { get; } = new(epoch);

    /// <summary>
    /// The log offset at which a simulated failover happened. A new reaction that ignores past events starts here. Default 0, the start of
    /// the log.
    /// </summary>
    /// <remarks>See <see cref="IEventFeed.TakenOverAt"/>.</remarks>
    public JournalOffset TakenOverAt { get; init; }

    /// <inheritdoc/>
    public JournalOffset Head
    {
        get
        {
            lock (_lock)
                return new JournalOffset(_records.Count);
        }
    }

    /// <summary>
    /// Adds test events for one stream, all at the same position, and returns that position. A call without events still uses up a
    /// position.
    /// </summary>
    /// <returns>The record's position.</returns>
    public Position Append(string stream, params object[] bodies)
    {
        Position position;
        lock (_lock)
        {
            position = new Position(Partition, new JournalOffset(_records.Count));
            _records.Add(Array.ConvertAll(bodies, b => Record(stream, position, b)));
        }
        _changed.Raise();
        return position;
    }

    /// <summary>Makes all later reads throw the given exception. Pass null to let them succeed again.</summary>
    public void FailWith(Exception? failure)
    {
        lock (_lock)
            _failure = failure;
        _changed.Raise();
    }

    /// <inheritdoc/>
    public async ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default)
    {
        FeedBatch? batch = null;
        await _changed.WaitForAsync(() => (batch = TryRead(from, maxRecords)) is not null, cancellationToken).ConfigureAwait(false);
        return batch!;
    }

    private FeedBatch? TryRead(JournalOffset from, int maxRecords)
    {
        lock (_lock)
        {
            if (_failure is not null)
                throw _failure;
            var next = (int)Math.Min(_records.Count, from.Value + maxRecords);
            return next > from.Value
                ? new FeedBatch(from, new JournalOffset(next), [.. _records.Take((int)from.Value..next).SelectMany(r => r)])
                : null;
        }
    }

    private RecordedEvent Record(string stream, Position position, object body)
    {
        var version = _versions[stream] = _versions.GetValueOrDefault(stream) + 1;
        var metadata = new EventMetadata { CommandId = new CommandId(new Guid((int)position.Offset.Value + 1, 0, 0, new byte[8])),
            Time = DateTimeOffset.UnixEpoch };
        var recorded = new RecordedEvent(new StreamId(stream), new StreamVersion(version), position, body.GetType().Name, default,
            metadata);
        Bodies.Add(recorded, body);
        return recorded;
    }

    private sealed class BodyDecoder : IEventDecoder
    {
        public object? Decode(RecordedEvent recorded) => Bodies.TryGetValue(recorded, out var body) ? body : null;
    }
}
