using System.Globalization;

namespace Daybook;

/// <summary>Describes the changes that a redaction makes. It never contains the old values.</summary>
/// <param name="Streams">The streams whose events the redaction changes. Empty if the fields already have the new values.</param>
/// <param name="Remains">
/// Describes where the values being removed still appear after the redaction. All of the tenant's data in the book is searched.
/// </param>
public sealed record RedactionReport(IReadOnlyList<RedactedStream> Streams, IReadOnlyList<string> Remains)
{
    /// <summary>
    /// Describes what is redacted besides the events: stored command results, rejections, dead letters, and other streams' timers.
    /// </summary>
    public IReadOnlyList<string> OtherChanges { get; init; } = [];

    /// <summary>The uncertain matches: places that contain a value being redacted but may be unrelated, such as a longer address.</summary>
    /// <remarks>They change only with <see cref="RedactionRequest.IncludeDoubtful"/>, and this list is then empty.</remarks>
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
/// <param name="Versions">The versions of the events that the redaction changes. Empty if those events have expired in this stream.</param>
/// <param name="Fields">The event fields that the redaction replaces, as JSON Pointers.</param>
/// <param name="ChangedMembers">The members of the aggregate's current state that get another value.</param>
public sealed record RedactedStream(
    StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<string> Fields, IReadOnlyList<string> ChangedMembers)
{
    /// <summary>The number of timers whose scheduled command contains an old value. These commands are redacted too.</summary>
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
