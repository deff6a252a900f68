using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.InDoubtAsync"/>
internal sealed class InDoubtQuestion(PartitionId partition, bool asksAgain) : Question<InDoubtReport>
{
    private const int LeastBytes = 3;

    public override QuestionKind Kind => QuestionKind.InDoubt;

    public override PartitionId Partition => partition;

    public static InDoubtQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        encoder.WriteByte(asksAgain ? (byte)1 : (byte)0);
    }

    public override ValueTask<InDoubtReport> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.InDoubtAsync(partition, asksAgain, cancellationToken);

    public override InDoubtReport ReadAnswer(ref RecordDecoder decoder)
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

    protected override void WriteAnswer(RecordEncoder encoder, InDoubtReport answer)
    {
        encoder.WriteVarint(answer.Prepared.Count);
        foreach (var prepared in answer.Prepared)
        {
            encoder.WriteTransaction(prepared.Id);
            encoder.WriteVarint(prepared.Streams.Count);
            foreach (var stream in prepared.Streams)
                encoder.WriteText(stream);
        }
        encoder.WriteVarint(answer.Committed.Count);
        foreach (var committed in answer.Committed)
            encoder.WriteTransaction(committed);
    }
}
