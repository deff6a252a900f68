using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The owner's side of a <see cref="ReadBarrier"/>. It waits until the transactions that the partition has prepared so far are
/// durably resolved, and responds with the end of the journal.</summary>
internal sealed class BarrierRpc(PartitionId partition) : RpcRequest<JournalOffset>(RpcKind.Barrier, partition)
{
    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static BarrierRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    /// <summary>It watches the journal instead of queuing for locks, so it neither waits for later commands nor stays behind when it is
    /// cancelled.</summary>
    public override async ValueTask<JournalOffset> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var owned = owner.Router.OwnerOf(Partition);
        for (TransactionId[]? open = null; ;)
        {
            var head = owned.Feed.Head;
            var prepared = await AskAsync(new InspectRequest<TransactionId[]>(machine => machine.Resolvable())).ConfigureAwait(false);
            open = open is null ? prepared : [.. open.Intersect(prepared)];
            if (open is []) // for a transaction that is not prepared, the response is the last record, once it is durable
                return (await AskAsync(new ResolutionRequest(default)).ConfigureAwait(false)).Plus(1);
            await owned.Feed.WaitForRecordAsync(head, cancellationToken).ConfigureAwait(false);
        }

        ValueTask<T> AskAsync<T>(Request<T> request)
        {
            owned.Post(request);
            return request.AnswerAsync(cancellationToken);
        }
    }

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
