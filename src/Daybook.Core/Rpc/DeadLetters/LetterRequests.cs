using Daybook.Core.Common;
using Daybook.Reactions;

namespace Daybook.Core.Rpc;

/// <summary>Names a dead letter, and the partition whose owner acts on it.</summary>
internal readonly record struct LetterAddress(PartitionId Partition, string Reaction, StreamId Stream, StreamVersion Version)
{
    public static LetterAddress Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), decoder.ReadStream(), new StreamVersion(decoder.ReadInt64()));

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(Partition.Value);
        encoder.WriteText(Reaction);
        encoder.WriteText(Stream.Value);
        encoder.WriteInt64(Version.Value);
    }
}

/// <summary>Replays a dead letter. The reaction's failure is a response, because the sender would retry an error.</summary>
internal sealed class ReplayLetterQuery(LetterAddress letter) : RpcRequest<ReplayResult>(Number, letter.Partition)
{
    public const RpcKind Number = (RpcKind)81;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static ReplayLetterQuery Read(ref RecordDecoder decoder) => new(LetterAddress.Read(ref decoder));

    public override void Write(RecordEncoder encoder) => letter.Write(encoder);

    public override ValueTask<ReplayResult> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version, cancellationToken);

    public override ReplayResult ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadByte() == 0 ? null : decoder.ReadText());

    protected override void WriteResponse(RecordEncoder encoder, ReplayResult response) => encoder.WriteOptionalText(response.Error);
}

/// <summary>Drops a dead letter, and tells whether there was one.</summary>
internal sealed class DropLetterQuery(LetterAddress letter) : FlagRpc(Number, letter.Partition)
{
    public const RpcKind Number = (RpcKind)82;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static DropLetterQuery Read(ref RecordDecoder decoder) => new(LetterAddress.Read(ref decoder));

    public override void Write(RecordEncoder encoder) => letter.Write(encoder);

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.DeadLetters.DropAsync(letter.Reaction, letter.Stream, letter.Version, cancellationToken);
}
