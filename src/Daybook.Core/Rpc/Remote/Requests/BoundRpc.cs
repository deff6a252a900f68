using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Asks where a journal's records up to a sequence number end.</summary>
internal sealed class BoundRpc(PartitionId partition, SequenceNumber wanted) : RpcRequest<SequenceBound>(RpcKind.Bound, partition)
{
    public override bool Writes => false;

    public static BoundRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadSequence());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteSequence(wanted);
    }

    public override ValueTask<SequenceBound> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.OwnerOf(Partition).Sequencer.BoundAsync(wanted, cancellationToken);

    public override SequenceBound ReadResponse(ref RecordDecoder decoder) =>
        new(new JournalOffset(decoder.ReadVarint()), decoder.ReadSequence());

    protected override void WriteResponse(RecordEncoder encoder, SequenceBound response)
    {
        encoder.WriteVarint(response.End.Value);
        encoder.WriteSequence(response.Through);
    }
}
