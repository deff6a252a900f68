using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The other partitions of a transaction, as a record names them.</summary>
internal readonly ref struct Participants(int count, RecordDecoder first)
{
    private readonly RecordDecoder _first = first;

    public int Count { get; } = count;

    public static void Write(RecordEncoder encoder, ReadOnlySpan<PartitionId> participants)
    {
        encoder.WriteVarint(participants.Length);
        foreach (var participant in participants)
            encoder.WriteVarint(participant.Value);
    }

    public static Participants Read(scoped ref RecordDecoder decoder)
    {
        var count = decoder.ReadCountOf(1);
        var first = decoder;
        for (var i = 0; i < count; i++)
            decoder.ReadCount();
        return new Participants(count, first);
    }

    public PartitionId[] ToArray()
    {
        var participants = new PartitionId[Count];
        var decoder = _first;
        for (var i = 0; i < Count; i++)
            participants[i] = new PartitionId(decoder.ReadCount());
        return participants;
    }
}
