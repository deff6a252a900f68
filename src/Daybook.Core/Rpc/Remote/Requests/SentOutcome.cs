using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>An outcome as bytes. The id of its command is known to whom it goes.</summary>
internal static class SentOutcome
{
    private enum Kind : byte
    {
        None = 0,
        Accepted = 1,
        Rejected = 2,
        Conflict = 3,
        InDoubt = 4,
        AcceptedWithResult = 5,
    }

    public static void Write(RecordEncoder encoder, Outcome? outcome)
    {
        switch (outcome)
        {
            case null:
                encoder.WriteByte((byte)Kind.None);
                break;
            case Outcome.Accepted accepted:
                encoder.WriteByte((byte)(accepted.Result is null ? Kind.Accepted : Kind.AcceptedWithResult));
                encoder.WriteVarint(accepted.Position.Partition.Value);
                encoder.WriteVarint(accepted.Position.Offset.Value);
                encoder.WriteVarint(accepted.Version.Value);
                if (accepted.Result is EventData result)
                    CommandAttributes.Write(encoder, result);
                break;
            case Outcome.Rejected rejected:
                encoder.WriteByte((byte)Kind.Rejected);
                encoder.WriteText(rejected.Reason);
                encoder.WriteByte(rejected.Detail is null ? (byte)0 : (byte)1);
                encoder.WriteText(rejected.Detail);
                break;
            case Outcome.Conflict conflict:
                encoder.WriteByte((byte)Kind.Conflict);
                encoder.WriteText(conflict.Stream.Value);
                encoder.WriteVarint(conflict.Actual.Value);
                break;
            case Outcome.InDoubt doubt:
                encoder.WriteByte((byte)Kind.InDoubt);
                encoder.WriteText(doubt.Cause);
                break;
        }
    }

    public static Outcome? Read(ref RecordDecoder decoder, CommandId id) => (Kind)decoder.ReadByte() switch
    {
        Kind.None => null,
        Kind.Accepted => ReadAccepted(ref decoder, id),
        Kind.AcceptedWithResult => ReadAccepted(ref decoder, id) with { Result = CommandAttributes.Result(decoder.ReadBlock()) },
        Kind.Rejected => new Outcome.Rejected(id, decoder.ReadText(), decoder.ReadByte() == 0 ? Skipped(ref decoder) : decoder.ReadText()),
        Kind.Conflict => new Outcome.Conflict(id, decoder.ReadStream(), new StreamVersion(decoder.ReadVarint())),
        Kind.InDoubt => new Outcome.InDoubt(id, decoder.ReadText()),
        var other => throw new DaybookException(ErrorCode.Corrupted,
            $"A response from another process contains an outcome of unexpected kind {(byte)other}."),
    };

    public static Position ReadPosition(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()));

    private static Outcome.Accepted ReadAccepted(ref RecordDecoder decoder, CommandId id) =>
        new(id, ReadPosition(ref decoder), new StreamVersion(decoder.ReadVarint()));

    private static string? Skipped(ref RecordDecoder decoder)
    {
        decoder.ReadBytes();
        return null;
    }
}
