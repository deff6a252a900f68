using Daybook.Projections;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Measures how old events are when they reach the read models of the <see cref="Club"/>.</summary>
internal sealed class ReadModelLags(TimeProvider time)
{
    private readonly Dictionary<string, Ages> _ages = Club.ReadModels.ToDictionary(name => name, _ => new Ages(time.GetUtcNow()));

    /// <summary>How many events the read models have got, each counted once for each read model.</summary>
    public long Written { get; private set; }

    public void NoteWritten(string projection, IReadOnlyList<ProjectedEvent> events)
    {
        if (!_ages.TryGetValue(projection, out var ages))
            return;
        Written += events.Count;
        foreach (var written in events)
        {
            ages.Last = written.Recorded.Metadata.Time;
            ages.Sum += time.GetUtcNow() - ages.Last;
            ages.Count++;
        }
    }

    /// <summary>The mean lag of the slowest read model since the last call. For one that got nothing, it is the age of its last event.
    /// </summary>
    public TimeSpan TakeWorst()
    {
        var worst = _ages.Values.Max(ages => ages.Count > 0 ? ages.Sum / ages.Count : time.GetUtcNow() - ages.Last);
        foreach (var ages in _ages.Values)
        {
            ages.Sum = TimeSpan.Zero;
            ages.Count = 0;
        }
        return worst;
    }

    private sealed class Ages(DateTimeOffset start)
    {
        public DateTimeOffset Last { get; set; } = start;

        public TimeSpan Sum { get; set; }

        public long Count { get; set; }
    }
}
