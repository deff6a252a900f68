using Daybook.Core.Common;
using Daybook.Reactions;

namespace Daybook.Core.Rpc;

/// <summary>Lists dead letters for a client. Any process with access to the records can respond; that of some partition is asked.</summary>
/// <param name="partition">The partition whose owner is asked.</param>
/// <param name="reaction">Whose letters; null for all.</param>
internal sealed class DeadLettersQuery(PartitionId partition, string? reaction) : RpcRequest<IReadOnlyList<DeadLetter>>(Number, partition)
{
    private const int LeastBytes = 30;

    public const RpcKind Number = (RpcKind)80;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static DeadLettersQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() == 0 ? null : decoder.ReadText());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteOptionalText(reaction);
    }

    public override ValueTask<IReadOnlyList<DeadLetter>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.DeadLetters.ListAsync(reaction, cancellationToken);

    public override IReadOnlyList<DeadLetter> ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadList(LeastBytes, static (ref decoder) => new DeadLetter
        {
            Reaction = decoder.ReadText(),
            Stream = decoder.ReadStream(),
            Version = new StreamVersion(decoder.ReadVarint()),
            Type = decoder.ReadText(),
            Id = decoder.ReadGuid(),
            Attempts = decoder.ReadCount(),
            FailedAt = decoder.ReadTime(),
            Error = decoder.ReadText(),
        });

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<DeadLetter> response) =>
        encoder.WriteList(response, static (encoder, letter) =>
        {
            encoder.WriteText(letter.Reaction);
            encoder.WriteText(letter.Stream.Value);
            encoder.WriteVarint(letter.Version.Value);
            encoder.WriteText(letter.Type);
            encoder.WriteGuid(letter.Id);
            encoder.WriteVarint(letter.Attempts);
            encoder.WriteInt64(letter.FailedAt.UtcTicks);
            encoder.WriteText(letter.Error);
        });
}
