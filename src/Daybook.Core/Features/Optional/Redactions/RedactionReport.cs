using System.Globalization;

namespace Daybook;

/// <summary>
/// Describes the effects of a redaction, which overwrites fields of stored events. The report never contains the old values.
/// </summary>
/// <param name="Streams">The streams whose events the redaction changes. Empty if the fields already have the new values.</param>
/// <param name="Remains">
/// The places that still contain a redacted value after the redaction, described as text. All of the tenant's data in the book is searched.
/// </param>
public sealed record RedactionReport(IReadOnlyList<RedactedStream> Streams, IReadOnlyList<string> Remains)
{
    /// <summary>The places other than events from which the redacted values are also removed, described as text.</summary>
    /// <remarks>These are stored command results, rejections, dead letters, and other streams' timers.</remarks>
    public IReadOnlyList<string> OtherChanges { get; init; } = [];

    /// <summary>
    /// The places that contain a redacted value but are left unchanged because the match may be a coincidence, such as
    /// <c>2 Station Road</c> inside <c>12 Station Road</c>.
    /// </summary>
    /// <remarks>They change only with <see cref="RedactionRequest.IncludeDoubtful"/>, and this list is then empty.</remarks>
    public IReadOnlyList<string> Doubtful { get; init; } = [];

    /// <summary>Sentences that name the copies that Daybook cannot reach, and what <see cref="RedactionRequest.Force"/> passes over.
    /// </summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <summary>Whether redacting the events also changes the current state of any aggregate.</summary>
    public bool ChangesState => Streams.Any(stream => stream.ChangedMembers.Count > 0);

    /// <summary>The report as lines of text.</summary>
    public override string ToString() => Streams is not { Count: > 0 } ? "The fields already have these values."
        : string.Join('\n', Streams.SelectMany(stream => stream.Describe())
            .Concat(OtherChanges.Select(place => $"Also changed: {place}")).Concat(Remains.Select(place => $"Not changed: {place}"))
            .Concat(Doubtful.Select(place => $"Doubtful, changed only on request: {place}"))
            .Concat(Unreachable.Select(place => $"Not reached: {place}")));
}

/// <summary>Describes how a redaction, which overwrites fields of stored events, affects one event stream.</summary>
/// <param name="Stream">The id of the event stream that is redacted.</param>
/// <param name="Versions">
/// The version numbers of the redacted events in this stream. Empty if a retention policy has already removed those events from it.
/// </param>
/// <param name="Fields">The event fields that the redaction replaces, as JSON Pointers.</param>
/// <param name="ChangedMembers">The members of the aggregate's current state whose values change because its events are redacted.</param>
public sealed record RedactedStream(
    StreamId Stream, IReadOnlyList<long> Versions, IReadOnlyList<string> Fields, IReadOnlyList<string> ChangedMembers)
{
    /// <summary>
    /// The number of commands scheduled to run later that contain a value being redacted. The value is replaced in them too.
    /// </summary>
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
