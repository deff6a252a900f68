using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>How far a participant's journal must be read to see its part of a transaction.</summary>
internal sealed class ResolutionRpc(PartitionId participant, TransactionId transaction)
    : RpcRequest<JournalOffset>(RpcKind.Resolution, participant)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static ResolutionRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadTransaction());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteTransaction(transaction);
    }

    /// <summary>The machine answers with the end of its journal, which under load is a commit later than the record itself.</summary>
    public override async ValueTask<JournalOffset> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (owner.Router.FeedOf(Partition) is { } feed && feed.Recent.CommitOf(transaction) is { } offset)
        {
            await feed.WaitForRecordAsync(offset, cancellationToken).ConfigureAwait(false);
            if (offset < feed.Head)
                return offset;
        }
        return await owner.AskAsync(Partition, new ResolutionRequest(transaction), cancellationToken).ConfigureAwait(false);
    }

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
