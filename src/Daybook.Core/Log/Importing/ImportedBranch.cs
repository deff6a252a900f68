using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The events that an imported command has in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Header">The command.</param>
/// <param name="Streams">Consecutive events of each stream. A coordinator may have none.</param>
internal sealed record ImportedBranch(PartitionId Partition, CommandHeader Header, IReadOnlyList<RecordedEvent[]> Streams)
{
    /// <summary>The version that the command's outcome reports.</summary>
    public long Version => Streams is [var first, ..] ? first[^1].Version.Value : 0;

    /// <summary>The <see cref="EventRanks"/> of its events; null for none.</summary>
    public int[]? Ranks { get; private init; }

    /// <summary>Divides a command's events among the partitions. The coordinator comes first.</summary>
    /// <param name="events">The events, those of each stream in order.</param>
    /// <param name="coordinator">The partition that decided the command; null for that of its first event.</param>
    /// <param name="map">The partitions.</param>
    /// <param name="now">The time of writing. The events keep their own.</param>
    public static List<ImportedBranch> Of(
        IReadOnlyList<RecordedEvent> events, PartitionId? coordinator, PartitionMap map, DateTimeOffset now)
    {
        RecordedEvent[][] streams = [.. events.GroupBy(e => e.Stream).Select(stream => stream.ToArray())];
        var own = Array.Find(streams, stream => !stream[0].IsCopy) ?? streams[0];
        var fingerprint = CommandFingerprint.Of(
            own[0].Stream, Array.ConvertAll(own, e => new EventData(e.Type, e.Data) { ContentType = e.ContentType }));
        List<ImportedBranch> branches = [.. streams.GroupBy(stream => map.Of(stream[0].Stream))
            .Select(each => new ImportedBranch(each.Key, HeaderOf(MetadataOf(each), fingerprint, now), [.. each]))
            .OrderBy(branch => branch.Partition != (coordinator ?? map.Of(events[0].Stream))).ThenBy(branch => branch.Partition.Value)];
        if (coordinator is { } decider && branches[0].Partition != decider)
            branches.Insert(0, branches[0] with { Partition = decider, Streams = [] });
        var count = events.Count(e => !e.IsCopy && !EngineEvents.Has(e.Type)); // outlets publish it
        return branches.Count == 1 ? branches : branches.ConvertAll(branch => branch with { Header = branch.Header.WithEventCount(count) });
    }

    /// <summary>Gives the branches ranks, unless they store the events in the given order.</summary>
    public static List<ImportedBranch> WithRanks(List<ImportedBranch> branches, IReadOnlyList<RecordedEvent> emitted)
    {
        if (branches.SelectMany(KeysIn).SequenceEqual(emitted.Select(e => (e.Stream, e.Version))))
            return branches;
        var ranks = emitted.Index().ToLookup(each => (each.Item.Stream, each.Item.Version), each => each.Index);
        return branches.ConvertAll(branch => branch with { Ranks = [.. KeysIn(branch).Select(key => ranks[key].First())] });

        static IEnumerable<(StreamId, StreamVersion)> KeysIn(ImportedBranch branch) =>
            branch.Streams.SelectMany(events => events, (_, e) => (e.Stream, e.Version));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: the events do not continue their stream.</exception>
    public void WriteGroups(RecordEncoder encoder, StreamTable heads)
    {
        foreach (var events in Streams)
        {
            var head = heads.GetOrAdd(events[0].Stream.Value);
            if (events[0].Version.Value != head.Version + 1 || events[^1].Version.Value != head.Version + events.Length)
                throw Misplaced(events[0].Version.Value, head);
            var place = EventGroup.Begin(encoder, head.Name, head.Version + 1, events.Length, head.Last);
            foreach (var e in events)
                Write(encoder, e);
            EventGroup.End(encoder, place);
        }
        EventRanks.Write(encoder, Ranks);
    }

    public static DaybookException Misplaced(long version, StreamHead head) => new(ErrorCode.VersionMismatch,
        $"Version {version} of stream '{head.Name}' does not follow version {head.Version}, which the book has. Import into a new book.");

    /// <summary>The engine's events come last, because a deletion may have removed their metadata.</summary>
    private static EventMetadata MetadataOf(IEnumerable<RecordedEvent[]> streams) =>
        streams.SelectMany(events => events).OrderBy(e => EngineEvents.Has(e.Type)).First().Metadata;

    private static CommandHeader HeaderOf(EventMetadata metadata, ulong fingerprint, DateTimeOffset now)
    {
        var header = CommandHeader.Of(metadata, fingerprint);
        return header with { TimeTicks = now.UtcTicks, Options = header.Options with { OriginalTime = metadata.Time } };
    }

    private static void Write(RecordEncoder encoder, RecordedEvent e)
    {
        if (e.ContentType is not null || e.Tags is not null)
            EventAttributes.Write(encoder, e.ContentType, e.Tags?.ToArray());
        var start = StoredEvent.Begin(encoder, e.Type);
        encoder.WriteRaw(e.Data.Span);
        StoredEvent.End(encoder, start);
    }
}
