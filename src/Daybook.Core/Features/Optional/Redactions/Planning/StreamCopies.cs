using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads a stream that stores chosen events, for its copies of them.</summary>
/// <param name="chosen">The events, as they are stored in the stream that the request names.</param>
internal sealed class StreamCopies(IReadOnlyList<FieldChoice> chosen)
{
    private readonly List<RecordedEvent> _alike = [];

    public async ValueTask ReadAsync(IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken)
    {
        var isEmpty = true;
        await foreach (var recorded in partitions.KeptEventsAsync(stream, cancellationToken).ConfigureAwait(false))
        {
            isEmpty = false;
            Add(recorded);
        }
        if (isEmpty)
            await ReadKeptAsync(partitions, stream, cancellationToken).ConfigureAwait(false);
        // An event can outlive later ones that have expired, and the reading has ended at those.
        _alike.AddRange([.. chosen.Select(each => each.Event).Where(each => each.Stream == stream)
            .ExceptBy(_alike.Select(each => each.Version), each => each.Version)]);
        _alike.Sort((one, other) => one.Version.Value.CompareTo(other.Version.Value));
    }

    /// <summary>This stream's copy of an event. The events of one command have the same order in each of their streams.</summary>
    /// <param name="recorded">The event.</param>
    /// <param name="source">The copies in its stream.</param>
    /// <returns>Null if it has expired here.</returns>
    public RecordedEvent? CopyOf(RecordedEvent recorded, StreamCopies source)
    {
        // An import may have given a copy another command id, and 0.1.0 gave it another time.
        Predicate<RecordedEvent> matches = other => AreAlike(recorded, other) && other.Metadata.CommandId == recorded.Metadata.CommandId;
        if (!_alike.Exists(matches))
            matches = other => AreAlike(recorded, other) && other.Metadata.Time == recorded.Metadata.Time;
        return _alike.FindAll(matches).ElementAtOrDefault(source._alike.FindAll(matches).FindIndex(e => e.Version == recorded.Version));
    }

    private static bool AreAlike(RecordedEvent one, RecordedEvent other) =>
        one.Type == other.Type && (one.Tags ?? []).SequenceEqual(other.Tags ?? []);

    /// <summary>A deleted aggregate looks empty, but may keep the copy that readers get.</summary>
    private async ValueTask ReadKeptAsync(IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken)
    {
        var kept = new List<RecordedEvent>();
        foreach (var command in chosen.Select(each => each.Event.Metadata).DistinctBy(metadata => metadata.CommandId))
        {
            var query = new KeptEventsQuery(partitions.Map.Of(stream), stream, command.CommandId, command.Time.UtcTicks);
            kept.AddRange(await partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false));
        }
        foreach (var recorded in kept.DistinctBy(each => each.Version).OrderByDescending(each => each.Version.Value))
            Add(recorded);
    }

    private void Add(RecordedEvent recorded)
    {
        var (id, time) = (recorded.Metadata.CommandId, recorded.Metadata.Time);
        if (chosen.Any(each => each.Event.Metadata.CommandId == id || (each.Event.Metadata.Time == time && AreAlike(each.Event, recorded))))
            _alike.Add(recorded);
    }
}
