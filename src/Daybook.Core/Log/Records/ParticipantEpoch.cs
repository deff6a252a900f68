using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A participant of a transaction and the epoch in which it granted its locks: its prepared record counts only in that epoch.
/// Format 3.</summary>
/// <param name="Participant">The participant.</param>
/// <param name="Epoch">Its epoch.</param>
internal readonly record struct ParticipantEpoch(PartitionId Participant, Epoch Epoch)
{
    public static void Write(RecordEncoder encoder, IReadOnlyList<ParticipantEpoch> participants)
    {
        encoder.Require(format: 3);
        var place = encoder.BeginLength();
        foreach (var (participant, epoch) in participants)
        {
            encoder.WriteVarint(participant.Value);
            encoder.WriteVarint(epoch.Value);
        }
        encoder.EndLength(place);
    }

    public static List<ParticipantEpoch> Read(ReadOnlySpan<byte> block)
    {
        var participants = new List<ParticipantEpoch>();
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
            participants.Add(new(new PartitionId(decoder.ReadCount()), new Epoch(decoder.ReadVarint())));
        return participants;
    }
}
