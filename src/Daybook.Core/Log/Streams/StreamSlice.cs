using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The events that one record holds of one stream, with what they share.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="FirstVersion">The version of the first.</param>
/// <param name="Count">How many.</param>
/// <param name="Previous">Where the events before them stand.</param>
/// <param name="Offset">The record that made them visible.</param>
/// <param name="Metadata">Where they came from.</param>
/// <param name="Encoded">The encoded events.</param>
internal sealed record StreamSlice(
    StreamId Stream, long FirstVersion, int Count, Location Previous, JournalOffset Offset, EventMetadata Metadata,
    ReadOnlyMemory<byte> Encoded)
{
    public long LastVersion => FirstVersion + Count - 1;

    /// <summary>Whether the events have expired: there is nothing in <see cref="Encoded"/>.</summary>
    public bool HasExpired => Encoded.IsEmpty;

    /// <summary>The index of its first event among those of the record.</summary>
    public int FirstIndex { get; init; }

    /// <summary>The <see cref="EventRanks"/> of the record; null if it has none.</summary>
    public int[]? Ranks { get; init; }

    /// <summary>The prepared record that stores the events; null if the record at <see cref="Offset"/> does.</summary>
    public Location? PreparedAt { get; init; }

    /// <summary>The record before this one.</summary>
    public StreamMark Before => new(Previous, FirstVersion - 1);

    /// <summary>Whether the other parts of its transaction may have other times: below level 0.3.0, each partition may have dated its
    /// own. Only <see cref="DetachedFrom"/> sets it.</summary>
    public bool HasOwnTime { get; private init; }

    /// <summary>The same events, without keeping a much larger entry in memory.</summary>
    public StreamSlice DetachedFrom(JournalEntry entry) => this with
    {
        Encoded = Encoded.Length < entry.Data.Length / 4 ? Encoded.ToArray() : Encoded,
        HasOwnTime = entry.IsBelowLevel03,
    };

    /// <summary>The events, oldest first.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: they have expired.</exception>
    public RecordedEvent[] Events(PartitionId partition)
    {
        if (HasExpired)
            throw new DaybookException(ErrorCode.Truncated,
                $"The events of stream '{Stream}' up to version {LastVersion}, and maybe later ones, have expired under the retention " +
                "policy of their category. "
                + "Read backwards to get those that are left.");
        var events = new RecordedEvent[Count];
        var decoder = new RecordDecoder(Encoded.Span);
        for (var i = 0; i < events.Length; i++)
        {
            var stored = StoredEvent.Read(ref decoder);
            events[i] = new RecordedEvent(
                Stream, new StreamVersion(FirstVersion + i), new Position(partition, Offset),
                TypeNames.Of(stored.Type), Encoded.Slice(stored.BodyStart, stored.BodyLength), Metadata)
            {
                Rank = new(Ranks?[FirstIndex + i] ?? FirstIndex + i, IsStored: Ranks is not null),
            };
            if (!stored.Attributes.IsEmpty)
                events[i] = events[i] with { Tags = stored.Attributes.Tags() is { Count: > 0 } tags ? tags : null,
                    ContentType = stored.Attributes.ContentType() };
        }
        return events;
    }
}
