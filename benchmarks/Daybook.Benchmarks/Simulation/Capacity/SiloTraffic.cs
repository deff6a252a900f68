using Daybook.Core.Rpc;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Counts what the silos of a <see cref="SiloCluster"/> send during one measurement.</summary>
internal sealed class SiloTraffic
{
    /// <summary>Calls of the route from one silo to another. Each carries the letters that were waiting together.</summary>
    public long Frames { get; set; }

    /// <summary>Requests, responses, probes and messages between partitions in those frames.</summary>
    public long Letters => LettersByKind.Values.Sum();

    /// <summary>The same by kind. A request counts under its own kind, such as <c>Write</c>.</summary>
    public SortedDictionary<string, long> LettersByKind { get; } = new(StringComparer.Ordinal);

    /// <summary>Calls by which placement asks another silo for its status.</summary>
    public long StatusCalls { get; set; }

    /// <summary>Writes to the coordinator, by the first segment of the record's key.</summary>
    public SortedDictionary<string, long> CoordinatorWrites { get; } = new(StringComparer.Ordinal);

    public void NoteLetter(Letter letter)
    {
        var kind = letter.IsInquiry ? "Inquiry"
            : letter.Kind == LetterKind.Request ? $"{RpcFrame.KindOf(letter.Bytes)}"
            : $"{letter.Kind}";
        LettersByKind[kind] = LettersByKind.GetValueOrDefault(kind) + 1;
    }

    public void NoteWrite(string key)
    {
        var kind = key.Split('/')[0];
        CoordinatorWrites[kind] = CoordinatorWrites.GetValueOrDefault(kind) + 1;
    }
}
