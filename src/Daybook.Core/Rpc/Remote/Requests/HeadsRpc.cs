using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>
/// Asks a process for the heads of all partitions that it owns. The response comes when one of the awaited records is durable, when one of
/// their partitions is not owned there, or when the poll ends. Only from level 0.6.0 on.
/// </summary>
/// <param name="partition">Any partition of the process.</param>
/// <param name="awaited">The offsets of the records.</param>
internal sealed class HeadsRpc(PartitionId partition, Dictionary<PartitionId, JournalOffset> awaited)
    : RpcRequest<Dictionary<PartitionId, JournalOffset>>(RpcKind.Heads, partition)
{
    public override bool Writes => false;

    public override bool Waits => true;

    public static HeadsRpc Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), ReadOffsets(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        WriteResponse(encoder, awaited);
    }

    /// <summary>The token only ends the wait.</summary>
    public override async ValueTask<Dictionary<PartitionId, JournalOffset>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var router = owner.Router;
        var asked = router.OwnerOf(Partition);
        foreach (var each in awaited.Keys)
            RequestCheck.Partition(each, router.Map.Count);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var records = awaited.Select(each => router.FeedOf(each.Key)?.WaitForRecordAsync(each.Value, waiting.Token).AsTask());
        await Task.WhenAny([.. records.Select(wait => wait ?? Task.CompletedTask), asked.Feed.StoppedAsync(waiting.Token).AsTask()])
            .ConfigureAwait(false);
        await router.Scheduler.CancelAsync(waiting).ConfigureAwait(false);
        return router.Owners.Where(each => !each.Feed.IsStopped).ToDictionary(each => each.Id, each => each.Feed.Head);
    }

    public override Dictionary<PartitionId, JournalOffset> ReadResponse(ref RecordDecoder decoder) => ReadOffsets(ref decoder);

    protected override void WriteResponse(RecordEncoder encoder, Dictionary<PartitionId, JournalOffset> response)
    {
        encoder.WriteVarint(response.Count);
        foreach (var (each, offset) in response)
        {
            encoder.WriteVarint(each.Value);
            encoder.WriteVarint(offset.Value);
        }
    }

    private static Dictionary<PartitionId, JournalOffset> ReadOffsets(ref RecordDecoder decoder)
    {
        var offsets = new Dictionary<PartitionId, JournalOffset>();
        for (var left = decoder.ReadCount(); left > 0; left--)
            offsets[new PartitionId(decoder.ReadCount())] = new JournalOffset(decoder.ReadVarint());
        return offsets;
    }
}
