using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.NamingAsync"/>
internal sealed class NamingRpc(PartitionId partition) : RpcRequest<BookNaming>(RpcKind.Naming, partition)
{
    private const byte NotChosen = byte.MaxValue;

    public override bool Writes => false;

    public static NamingRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<BookNaming> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.NamingAsync(Partition, cancellationToken);

    public override BookNaming ReadResponse(ref RecordDecoder decoder) =>
        new(decoder.ReadByte() is var chosen and not NotChosen ? (KeyNaming)chosen : null, decoder.ReadByte() != 0);

    protected override void WriteResponse(RecordEncoder encoder, BookNaming response)
    {
        encoder.WriteByte((byte?)response.Chosen ?? NotChosen);
        encoder.WriteByte(response.IsMixed ? (byte)1 : (byte)0);
    }
}
