using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads a stream that stores chosen events, for its copies of them and for other places with their old values.</summary>
/// <param name="chosen">The events, as they are stored in the stream that the request names.</param>
/// <param name="old">Their old values.</param>
internal sealed class StreamSurvey(IReadOnlyList<FieldChoice> chosen, OldValues old)
{
    private const int MostRepeats = 1000, MostPositions = 1000;

    private readonly List<RecordedEvent> _alike = [];
    private readonly List<RecordedEvent> _repeats = []; // the events that have a long old value

    /// <summary>How many timers have an old value in their commands.</summary>
    public int Timers { get; private set; }

    /// <summary>The positions of the stream's events; null if there are too many to look each up.</summary>
    public HashSet<Position>? Positions { get; private set; } = [];

    public async ValueTask ReadAsync(IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken)
    {
        try
        {
            var events = partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken);
            await foreach (var recorded in events.ConfigureAwait(false))
                Add(recorded);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            // It has no earlier events.
        }
        _alike.Reverse();
    }

    /// <summary>This stream's copy of an event. The events of one command have the same order in each of their streams.</summary>
    /// <param name="recorded">The event.</param>
    /// <param name="source">The survey of its stream.</param>
    /// <returns>Null if it has expired here.</returns>
    public RecordedEvent? CopyOf(RecordedEvent recorded, StreamSurvey source)
    {
        // An import may have given a copy another command id, and 0.1.0 gave it another time.
        Predicate<RecordedEvent> matches = other => AreAlike(recorded, other) && other.Metadata.CommandId == recorded.Metadata.CommandId;
        if (!_alike.Exists(matches))
            matches = other => AreAlike(recorded, other) && other.Metadata.Time == recorded.Metadata.Time;
        return _alike.FindAll(matches).ElementAtOrDefault(source._alike.FindAll(matches).FindIndex(e => e.Version == recorded.Version));
    }

    /// <summary>The places in the stream that keep an old value after a redaction.</summary>
    public IEnumerable<string> Remains(RedactionPlan plan, string stream)
    {
        if (old.AreIn(stream))
            yield return "The name of a stream contains an old value.";
        if (VersionsOf(recorded => old.Mask(plan.Redact(recorded).Data.Span, alsoShort: false) is not null) is [_, ..] bodies)
            yield return $"Version {bodies} of '{stream}' has an old value in a field that is not named.";
        if (VersionsOf(HasInMetadata) is [_, ..] headers)
            yield return $"Version {headers} of '{stream}' has an old value in its correlation id or headers.";
    }

    private string VersionsOf(Func<RecordedEvent, bool> matches) =>
        string.Join(", ", _repeats.Where(matches).Select(recorded => recorded.Version).Reverse());

    private bool HasInMetadata(RecordedEvent recorded) => old.AreIn(recorded.Metadata.CorrelationId)
        || old.AreIn(recorded.Metadata.CausationId) || recorded.Metadata.Headers?.Values.Any(old.AreIn) == true;

    private static bool AreAlike(RecordedEvent one, RecordedEvent other) =>
        one.Type == other.Type && (one.Tags ?? []).SequenceEqual(other.Tags ?? []);

    private void Add(RecordedEvent recorded)
    {
        var (id, time) = (recorded.Metadata.CommandId, recorded.Metadata.Time);
        var isOfCommand = chosen.Any(each => each.Event.Metadata.CommandId == id);
        if (isOfCommand || chosen.Any(each => each.Event.Metadata.Time == time && AreAlike(each.Event, recorded)))
            _alike.Add(recorded);
        if (EngineEvents.OfTimers.Contains(recorded.Type))
            Timers += old.Mask(recorded.Data.Span, isOfCommand, below: "body") is null ? 0 : 1;
        if (_repeats.Count < MostRepeats && (old.Mask(recorded.Data.Span, alsoShort: false) is not null || HasInMetadata(recorded)))
            _repeats.Add(recorded);
        if (Positions?.Add(recorded.Position) == true && Positions.Count > MostPositions)
            Positions = null;
    }
}
