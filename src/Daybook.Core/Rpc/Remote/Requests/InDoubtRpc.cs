using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.InDoubtAsync"/>
internal sealed class InDoubtRpc(PartitionId partition, bool asksAgain) : RpcRequest<InDoubtReport>
{
    private const int LeastBytes = 3;

    public override RpcKind Kind => RpcKind.InDoubt;

    public override PartitionId Partition => partition;

    public static InDoubtRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteByte(asksAgain ? (byte)1 : (byte)0);
    }

    public override ValueTask<InDoubtReport> ExecuteAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.InDoubtAsync(partition, asksAgain, cancellationToken);

    public override InDoubtReport ReadResponse(ref RecordDecoder decoder)
    {
        var prepared = new InDoubtTransaction[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < prepared.Length; i++)
        {
            var (id, streams) = (decoder.ReadTransaction(), new string[decoder.ReadCountOf(1)]);
            for (var j = 0; j < streams.Length; j++)
                streams[j] = decoder.ReadText();
            prepared[i] = new InDoubtTransaction(id, streams);
        }
        var committed = new TransactionId[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < committed.Length; i++)
            committed[i] = decoder.ReadTransaction();
        return new InDoubtReport(prepared, committed);
    }

    protected override void WriteResponse(RecordEncoder encoder, InDoubtReport response)
    {
        encoder.WriteVarint(response.Prepared.Count);
        foreach (var prepared in response.Prepared)
        {
            encoder.WriteTransaction(prepared.Id);
            encoder.WriteVarint(prepared.Streams.Count);
            foreach (var stream in prepared.Streams)
                encoder.WriteText(stream);
        }
        encoder.WriteVarint(response.Committed.Count);
        foreach (var committed in response.Committed)
            encoder.WriteTransaction(committed);
    }
}
