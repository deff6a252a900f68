using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook;

/// <summary>Where a rewind begins in a partition. Exactly one parameter is set.</summary>
/// <param name="Time">At the first event with this time or a later one.</param>
/// <param name="Offset">At this record.</param>
/// <param name="Place">At the first event with this place in the book's order or a later one.</param>
/// <param name="Command">At the command that the record with this place decides, in the order by command.</param>
internal readonly record struct RewindStart(
    DateTimeOffset? Time = null, JournalOffset? Offset = null, SequenceNumber? Place = null, OrderKey? Command = null)
{
    private const int UnhandledFlag = 4;

    /// <summary>Whether it includes the events from before the reaction's start, and those that were skipped.</summary>
    public bool IncludesUnhandled { get; init; }

    public static RewindStart Read(ref RecordDecoder decoder)
    {
        var kind = decoder.ReadByte();
        RewindStart start = (kind & ~UnhandledFlag) switch
        {
            0 => new(Time: new DateTimeOffset(decoder.ReadInt64(), TimeSpan.Zero)),
            1 => new(Offset: new JournalOffset(decoder.ReadVarint())),
            2 => new(Place: decoder.ReadSequence()),
            3 when RewindWire.ReadPlace(ref decoder) is { } command => new(Command: command),
            _ => throw new DaybookException(ErrorCode.Corrupted, $"A request names an unknown start of a rewind: {kind}."),
        };
        return start with { IncludesUnhandled = (kind & UnhandledFlag) != 0 };
    }

    /// <summary>Offsets decide within a partition, because records without a number have their time, which can fall.</summary>
    public static bool Precedes(OrderKey left, OrderKey right) =>
        left.Record.Partition == right.Record.Partition ? left.Record.Offset < right.Record.Offset
        : left.Sequence == right.Sequence ? left.Record.Partition.Value < right.Record.Partition.Value
        : left.Sequence < right.Sequence;

    /// <summary>The first of some places; null if all are.</summary>
    public static OrderKey? Least(IEnumerable<OrderKey?> places) =>
        places.OfType<OrderKey>()
            .Aggregate(default(OrderKey?), (least, each) => least is { } known && Precedes(known, each) ? known : each);

    public void Write(RecordEncoder encoder)
    {
        var kind = Time is not null ? 0 : Offset is not null ? 1 : Place is not null ? 2 : 3;
        encoder.WriteByte((byte)(IncludesUnhandled ? kind | UnhandledFlag : kind));
        if (Time is { } time)
            encoder.WriteInt64(time.UtcTicks);
        else if (Offset is { } offset)
            encoder.WriteVarint(offset.Value);
        else if (Place is { } place)
            encoder.WriteSequence(place);
        else
            RewindWire.WritePlace(encoder, Command);
    }

    /// <summary>A comparison with a member that is not set is false.</summary>
    public bool IsReachedBy(RecordedEvent recorded) =>
        recorded.Metadata.Time >= Time || recorded.Position.Offset >= Offset || recorded.Sequence >= Place;
}
