using System.Globalization;

namespace Daybook;

/// <summary>What a redaction changes. It never contains the old values.</summary>
/// <param name="Streams">The streams that store the events. It is empty if the fields already have the new values.</param>
/// <param name="Remains">The places where an old value was found and stays, each as a sentence. All of the tenant's data in the
/// book is searched.</param>
public sealed record RedactionReport(IReadOnlyList<RedactedStream> Streams, IReadOnlyList<string> Remains)
{
    /// <summary>What else changes, each as a sentence: results, rejections, dead letters, and timers of other streams.</summary>
    public IReadOnlyList<string> OtherChanges { get; init; } = [];

    /// <summary>The places that match an old value but may not be copies of it, such as a longer address. They change only with
    /// <see cref="RedactionRequest.IncludeDoubtful"/>, and this list is then empty.</summary>
    public IReadOnlyList<string> Doubtful { get; init; } = [];

    /// <summary>Whether the current state of any aggregate changes.</summary>
    public bool ChangesState => Streams.Any(stream => stream.ChangedMembers.Count > 0);

    /// <summary>The report as lines of text.</summary>
    public override string ToString() => Streams is not { Count: > 0 } ? "The fields already have these values."
        : string.Join('\n', Streams.SelectMany(stream => stream.Describe())
            .Concat(OtherChanges.Select(place => $"Also changed: {place}")).Concat(Remains.Select(place => $"Not changed: {place}"))
            .Concat(Doubtful.Select(place => $"Doubtful, changed only on request: {place}")));
}

/// <summary>What a redaction changes in one stream.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Versions">The events that change. It is empty if they have expired in this stream.</param>
/// <param name="Fields">The values that are replaced in them, as JSON Pointers.</param>
/// <param name="ChangedMembers">The members of the aggregate's current state that get another value.</param>
public sealed record RedactedStream(
    StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<string> Fields, IReadOnlyList<string> ChangedMembers)
{
    /// <summary>How many timers were scheduled with a command that repeats an old value. It is replaced there too.</summary>
    public int Timers { get; init; }

    internal IEnumerable<string> Describe()
    {
        yield return Versions.Count == 0 ? $"{Stream}: the events have expired"
            : $"{Stream}, version {string.Join(", ", Versions)}: {string.Join(", ", Fields)}";
        yield return ChangedMembers.Count == 0 ? "  No state changes." : $"  The state changes: {string.Join(", ", ChangedMembers)}.";
        if (Timers > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"  Commands of timers that change too: {Timers}.");
    }
}
