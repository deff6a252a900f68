using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The events of one stream in one record. Groups carry the place of the stream's previous record:
/// a chain read backwards.</summary>
internal readonly ref struct EventGroup(
    ReadOnlySpan<byte> stream, long firstVersion, int count, Location previous, int eventsStart, ReadOnlySpan<byte> events)
{
    /// <summary>No record begins there, because it is within the frame of an entry.</summary>
    private const int LinkByte = 1;

    /// <summary>The stream's name in UTF-8.</summary>
    public ReadOnlySpan<byte> Stream { get; } = stream;

    public long FirstVersion { get; } = firstVersion;

    public int Count { get; } = count;

    /// <summary>Where the stream's events before <see cref="FirstVersion"/> stand; none for the first, and for a follower.</summary>
    public Location Previous { get; } = previous;

    /// <summary>In a prepared record: whether the events before these were only prepared too, so that it could not know where they
    /// would be committed.</summary>
    public bool IsFollower => FirstVersion > 1 && Previous.Byte is 0 or LinkByte;

    /// <summary>The index of <see cref="LinkAt"/>; null for any other group.</summary>
    public int? Link => Previous.Byte == LinkByte ? (int)Previous.Entry : null;

    /// <summary>Where the events begin in the record's body: <see cref="Count"/> times a <see cref="StoredEvent"/>.</summary>
    public int EventsStart { get; } = eventsStart;

    /// <summary>The encoded events.</summary>
    public ReadOnlySpan<byte> Events { get; } = events;

    /// <summary>Whether the events have expired. Zeros stand in their place (<see cref="SparseEntry"/>),
    /// with which no event begins.</summary>
    public bool HasExpired => Events.Length >= StoredEvent.LeastBytes && !Events[..StoredEvent.LeastBytes].ContainsAnyExcept((byte)0);

    public long LastVersion => FirstVersion + Count - 1;

    /// <summary>The <see cref="Previous"/> of a follower whose record has lost groups: its index among the links of the commit.</summary>
    public static Location LinkAt(int index) => new(default, (uint)index, LinkByte);

    /// <summary>Where the stream's earlier events are, once this prepared group is committed.</summary>
    /// <param name="links">The <see cref="JournalRecord.Previous"/> of the commit.</param>
    /// <param name="index">The group's index in its record.</param>
    /// <param name="groups">How many groups that record has.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public Location PreviousBy(Location[] links, int index, int groups)
    {
        if (links.Length == groups)
            return links[index];
        if (links.Length == 0 || !IsFollower)
            return Previous;
        return Link is { } link and >= 0 && link < links.Length ? links[link]
            : throw new DaybookException(ErrorCode.Corrupted, $"A commit links {links.Length} streams, but {groups} were prepared.");
    }

    /// <summary>Writes the head of a group; the caller writes the events, then calls <see cref="End"/>.</summary>
    /// <returns>The place for <see cref="End"/>.</returns>
    public static int Begin(RecordEncoder encoder, string stream, long firstVersion, int count, Location previous)
    {
        encoder.WriteText(stream);
        encoder.WriteVarint(firstVersion);
        encoder.WriteVarint(count);
        encoder.WriteLocation(previous);
        return encoder.BeginLength();
    }

    /// <summary>The same for a group that <see cref="IsFollower"/>.</summary>
    public static int BeginFollower(RecordEncoder encoder, string stream, long firstVersion, int count)
    {
        encoder.Require(EntryFeatures.Batches);
        return Begin(encoder, stream, firstVersion, count, Location.None);
    }

    public static void End(RecordEncoder encoder, int place) => encoder.EndLength(place);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static EventGroup Read(scoped ref RecordDecoder decoder)
    {
        var stream = decoder.ReadBytes();
        var firstVersion = decoder.ReadVarint();
        var count = decoder.ReadCountOf(StoredEvent.LeastBytes);
        var previous = decoder.ReadLocation();
        var events = decoder.ReadBlock();
        if (firstVersion < 1 || firstVersion > long.MaxValue - count || count < 1)
            throw Damaged(firstVersion, count);
        return new EventGroup(stream, firstVersion, count, previous, decoder.Position - events.Length, events);
    }

    private static DaybookException Damaged(long firstVersion, int count) =>
        new(ErrorCode.Corrupted, $"A journal record holds {count} events of a stream from version {firstVersion}.");
}

/// <summary>The groups that a record ends with.</summary>
internal ref struct EventGroups(int count, RecordDecoder decoder)
{
    private const int LeastGroupBytes = 8;
    private RecordDecoder _decoder = decoder;

    /// <summary>How many have not been read yet.</summary>
    public int Left { get; private set; } = count;

    public static EventGroups Read(scoped ref RecordDecoder decoder) => new(decoder.ReadCountOf(LeastGroupBytes), decoder);

    /// <summary>Reads the next; only while there are any <see cref="Left"/>.</summary>
    public EventGroup Next()
    {
        Left--;
        return EventGroup.Read(ref _decoder);
    }

    /// <summary>Reads the <see cref="EventRanks"/> after the last group; null if there are none.</summary>
    public int[]? RanksOf(int events) => events == 0 || _decoder.AtEnd ? null : EventRanks.Read(ref _decoder, events);
}
