namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Counts what the silos of a <see cref="SiloCluster"/> send during one measurement.</summary>
internal sealed class SiloTraffic
{
    /// <summary>Calls of the route from one silo to another. Each carries the letters that were waiting together.</summary>
    public long Frames { get; set; }

    /// <summary>Requests, responses, probes and messages between partitions in those frames.</summary>
    public long Letters { get; set; }

    /// <summary>Calls by which placement asks another silo for its status.</summary>
    public long StatusCalls { get; set; }

    /// <summary>Writes to the coordinator, by the first segment of the record's key.</summary>
    public SortedDictionary<string, long> CoordinatorWrites { get; } = new(StringComparer.Ordinal);

    public void NoteWrite(string key)
    {
        var kind = key.Split('/')[0];
        CoordinatorWrites[kind] = CoordinatorWrites.GetValueOrDefault(kind) + 1;
    }
}
