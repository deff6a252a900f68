using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IParkedLetters.ListAsync"/>
internal sealed class ParkedLettersQuery(PartitionId partition, string subscription) : RpcRequest<List<ParkedRecord>>(Number, partition)
{
    private const int LeastBytes = 13;

    public const RpcKind Number = (RpcKind)83;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static ParkedLettersQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    protected override string Argument => subscription;

    public override ValueTask<List<ParkedRecord>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Parked.ListAsync(subscription, cancellationToken);

    public override List<ParkedRecord> ReadResponse(ref RecordDecoder decoder) =>
        [.. decoder.ReadList(LeastBytes, static (ref decoder) => new ParkedRecord(decoder.ReadCount(), decoder.ReadVarint(),
            decoder.ReadStream().Value, decoder.ReadVarint(), decoder.ReadText(), decoder.ReadTime()))];

    protected override void WriteResponse(RecordEncoder encoder, List<ParkedRecord> response) =>
        encoder.WriteList(response, static (encoder, parked) =>
        {
            encoder.WriteVarint(parked.Partition);
            encoder.WriteVarint(parked.Offset);
            encoder.WriteText(parked.Stream);
            encoder.WriteVarint(parked.Version);
            encoder.WriteText(parked.Reason);
            encoder.WriteInt64(parked.At.UtcTicks);
        });
}

/// <summary>Reads the copy of a parked event. The response is empty if it has no letter.</summary>
internal sealed class ParkedLetterQuery(LetterAddress parked) : RpcRequest<ParkedCopy?>(Number, parked.Partition)
{
    public const RpcKind Number = (RpcKind)84;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static ParkedLetterQuery Read(ref RecordDecoder decoder) => new(LetterAddress.Read(ref decoder));

    public override void Write(RecordEncoder encoder) => parked.Write(encoder);

    public override ValueTask<ParkedCopy?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Parked.ReadAsync(parked, cancellationToken);

    public override ParkedCopy? ReadResponse(ref RecordDecoder decoder) =>
        EventsRpc.ReadPage(ref decoder, Partition, parked.Stream) is [var copy] ? new(copy, decoder.ReadText(), decoder.ReadTime()) : null;

    protected override void WriteResponse(RecordEncoder encoder, ParkedCopy? response)
    {
        EventsRpc.WritePage(encoder, response is null ? [] : [response.Recorded]);
        if (response is null)
            return;
        encoder.WriteText(response.Reason);
        encoder.WriteInt64(response.At.UtcTicks);
    }
}

/// <summary>Drops the letter of a parked event.</summary>
internal sealed class DropParkedQuery(LetterAddress parked) : FlagRpc(Number, parked.Partition)
{
    public const RpcKind Number = (RpcKind)86;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static DropParkedQuery Read(ref RecordDecoder decoder) => new(LetterAddress.Read(ref decoder));

    public override void Write(RecordEncoder encoder) => parked.Write(encoder);

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.Parked.DropAsync(parked, cancellationToken).ConfigureAwait(false);
        return true;
    }
}

/// <inheritdoc cref="IParkedLetters.ApplyNotesAsync"/>
internal sealed class ParkedNotesQuery(PartitionId partition, string subscription) : ActionRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)85;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static ParkedNotesQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    protected override string Argument => subscription;

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.Parked.ApplyNotesAsync(owner, subscription, Partition, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
