namespace Daybook.Testing.Scenarios;

/// <summary>The events that a scenario of a projection or a reaction is given, in the order in which they are written.</summary>
internal sealed class StreamHistory
{
    private readonly List<(StreamId Stream, object[] Events, DateTimeOffset Time)> _given = [];
    private bool _isTimed;

    /// <summary>The time of the events that are added next, if the scenario sets any time.</summary>
    public DateTimeOffset Now { get; private set; } = ScenarioClock.Start;

    public void Add(StreamId stream, object[] events) => _given.Add((stream, events, Now));

    public void MoveTo(DateTimeOffset time)
    {
        if (_given is [.., var last] && time < last.Time)
            throw new ArgumentOutOfRangeException(
                nameof(time), time, $"The events given before have the time {last.Time:O}. Give events in the order of their times.");
        (Now, _isTimed) = (time, true);
    }

    /// <returns>Null if the scenario has set no time, and uses the system's.</returns>
    public ScenarioClock? CreateClock() => _isTimed && _given is [var first, ..] ? new() { Now = first.Time } : null;

    /// <summary>Registers the types of the events.</summary>
    public void Register(DaybookBuilder builder)
    {
        foreach (var type in _given.SelectMany(given => given.Events).Select(e => e.GetType()).Distinct())
            BookProbe.AddEventType(builder, type);
    }

    /// <returns>The last position of each partition.</returns>
    public async Task<IEnumerable<Position>> WriteAsync(Book book, ScenarioClock? clock = null)
    {
        var ends = new Dictionary<PartitionId, Position>();
        for (var i = 0; i < _given.Count; i++)
        {
            var (stream, events, time) = _given[i];
            clock?.Now = time;
            var data = events.Select(new BookProbe(book).Catalog.Encode).ToArray();
            var outcome = await book.Streams.AppendAsync(stream, ExpectedVersion.Any, data,
                new CommandId(new Guid(i + 1, 0, 0, new byte[8])));
            if (outcome is not Outcome.Accepted accepted)
                throw new ScenarioException($"The events given for '{stream}' could not be written: {outcome}.");
            ends[accepted.Position.Partition] = accepted.Position;
        }
        return ends.Values;
    }
}
