using Daybook.Coordination;
using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>The record of a subscription. Any process with access to the records can answer; that of some partition is asked.</summary>
internal sealed class SubscriptionQuestion(PartitionId partition, string name, RecordChange? change) : Question<CoordinationRecord?>
{
    public override QuestionKind Kind => QuestionKind.Subscription;

    public override PartitionId Partition => partition;

    public static SubscriptionQuestion Read(ref RecordDecoder decoder)
    {
        var (partition, name) = (new PartitionId(decoder.ReadCount()), decoder.ReadText());
        return new(partition, name, decoder.ReadByte() switch
        {
            0 => null,
            1 => new RecordChange(decoder.ReadBytes().ToArray(), null),
            _ => new RecordChange(decoder.ReadBytes().ToArray(), decoder.ReadInt64()),
        });
    }

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteText(name);
        encoder.WriteByte(change switch { null => 0, { Version: null } => 1, _ => 2 });
        if (change is not null)
            encoder.WriteBytes(change.Value.Span);
        if (change?.Version is { } version)
            encoder.WriteInt64(version);
    }

    public override ValueTask<CoordinationRecord?> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.RecordAsync(name, change, cancellationToken);

    public override CoordinationRecord? ReadAnswer(ref RecordDecoder decoder) =>
        decoder.ReadByte() == 0 ? null : new CoordinationRecord(decoder.ReadText(), decoder.ReadBytes().ToArray(), decoder.ReadInt64());

    protected override void WriteAnswer(RecordEncoder encoder, CoordinationRecord? answer)
    {
        encoder.WriteByte(answer is null ? (byte)0 : (byte)1);
        if (answer is null)
            return;
        encoder.WriteText(answer.Key);
        encoder.WriteBytes(answer.Value.Span);
        encoder.WriteInt64(answer.Version);
    }
}
