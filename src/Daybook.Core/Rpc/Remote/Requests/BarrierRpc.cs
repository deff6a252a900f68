using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The owner's side of a <see cref="ReadBarrier"/>. It waits until the transactions that the partition has prepared so far are
/// resolved and their commits are durable, and responds with the end of the journal.</summary>
/// <param name="partition">The partition.</param>
/// <param name="prefix">Only transactions on streams with this prefix count.</param>
internal sealed class BarrierRpc(PartitionId partition, string prefix) : RpcRequest<JournalOffset>(RpcKind.Barrier, partition)
{
    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static BarrierRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    protected override string Argument => prefix;

    /// <summary>It watches the journal instead of queuing for locks, so it neither waits for later commands nor stays behind when it is
    /// cancelled.</summary>
    public static async ValueTask<JournalOffset> PassAsync(PartitionOwner owned, string prefix, CancellationToken cancellationToken)
    {
        TransactionId[]? open = null;
        while (open is not [])
        {
            var head = owned.Feed.Head;
            var inspect = new InspectRequest<(TransactionId[], JournalOffset)>(machine => (machine.Resolvable(prefix), machine.CommitsEnd));
            owned.Post(inspect);
            var (prepared, commitsEnd) = await inspect.AnswerAsync(cancellationToken).ConfigureAwait(false);
            open = open is null ? prepared : [.. open.Intersect(prepared)];
            await owned.Feed.WaitForRecordAsync(open is [] ? commitsEnd.Plus(-1) : head, cancellationToken).ConfigureAwait(false);
            if (owned.Feed.Stopped is { } stopped)
                throw stopped;
        }
        return owned.Feed.Head;
    }

    public override async ValueTask<JournalOffset> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        await PassAsync(owner.Router.OwnerOf(Partition), prefix, cancellationToken).ConfigureAwait(false);

    public override JournalOffset ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadVarint());

    protected override void WriteResponse(RecordEncoder encoder, JournalOffset response) => encoder.WriteVarint(response.Value);
}
