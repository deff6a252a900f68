using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The transactions that a partition has prepared, and those that it has committed as their coordinator.</summary>
/// <param name="partition">The partition.</param>
/// <param name="asksAgain">Whether the partition also asks their coordinators for the outcome now, instead of at its next retry.</param>
internal sealed class InDoubtQuery(PartitionId partition, bool asksAgain) : RpcRequest<InDoubtReport>(RpcKind.InDoubt, partition)
{
    private const int LeastBytes = 3;

    public override bool Writes => asksAgain;

    public static InDoubtQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte(asksAgain ? (byte)1 : (byte)0);
    }

    public override ValueTask<InDoubtReport> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.AskAsync(Partition, new InspectRequest<InDoubtReport>(machine => machine.InDoubt(asksAgain)), cancellationToken);

    public override InDoubtReport ReadResponse(ref RecordDecoder decoder)
    {
        var prepared = new InDoubtTransaction[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < prepared.Length; i++)
        {
            var id = decoder.ReadTransaction();
            var streams = decoder.ReadList(1, (ref decoder) => decoder.ReadText());
            prepared[i] = new InDoubtTransaction(id, streams);
        }
        var committed = decoder.ReadList(LeastBytes, (ref decoder) => decoder.ReadTransaction());
        return new InDoubtReport(prepared, committed);
    }

    protected override void WriteResponse(RecordEncoder encoder, InDoubtReport response)
    {
        encoder.WriteVarint(response.Prepared.Count);
        foreach (var prepared in response.Prepared)
        {
            encoder.WriteTransaction(prepared.Id);
            encoder.WriteList(prepared.Streams, static (encoder, stream) => encoder.WriteText(stream));
        }
        encoder.WriteList(response.Committed, static (encoder, committed) => encoder.WriteTransaction(committed));
    }
}
