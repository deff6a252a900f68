using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>What an <see cref="OwnerStepsRpc"/> finds in one partition.</summary>
/// <param name="Head">The offset after its last durable record.</param>
/// <param name="Batch">Its next records, which may be none. Null if it was not asked for, or cannot be read.</param>
internal readonly record struct OwnedSteps(JournalOffset Head, StepBatch? Batch);

/// <summary>
/// Asks a process for the next records of several partitions. The response comes when one of them has a record or is not owned there, or
/// when the poll ends. It lists all partitions that the process owns.
/// </summary>
/// <param name="partition">Any partition of the process.</param>
/// <param name="wanted">The first record that is wanted of each partition.</param>
internal sealed class OwnerStepsRpc(PartitionId partition, Dictionary<PartitionId, JournalOffset> wanted)
    : RpcRequest<Dictionary<PartitionId, OwnedSteps>>(RpcKind.OwnerSteps, partition)
{
    /// <summary>The most that is read of one partition, apart from the record that passes the bytes.</summary>
    public static ReadLimit Size { get; } = new(512, 512 << 10);

    public override bool Writes => false;

    public override bool Waits => true;

    public static OwnerStepsRpc Read(ref RecordDecoder decoder)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var wanted = new Dictionary<PartitionId, JournalOffset>();
        for (var left = decoder.ReadCount(); left > 0; left--)
            wanted[new PartitionId(decoder.ReadCount())] = new JournalOffset(decoder.ReadVarint());
        return new OwnerStepsRpc(partition, wanted);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(wanted.Count);
        foreach (var (each, offset) in wanted)
        {
            encoder.WriteVarint(each.Value);
            encoder.WriteVarint(offset.Value);
        }
    }

    /// <summary>The token only ends the wait.</summary>
    public override async ValueTask<Dictionary<PartitionId, OwnedSteps>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var router = owner.Router;
        foreach (var each in wanted.Keys)
            RequestCheck.Partition(each, router.Map.Count);
        await WaitAsync(router, cancellationToken).ConfigureAwait(false);

        var response = new Dictionary<PartitionId, OwnedSteps>();
        var room = FeedCursor.MaxStepBytes;
        foreach (var feed in router.Owners.Select(each => each.Feed).Where(feed => !feed.IsStopped))
        {
            var batch = !wanted.TryGetValue(feed.Partition, out var from) ? null
                : feed.Head <= from || room <= 0 ? new StepBatch(from, [])
                : await TryReadAsync(feed, from, router.Closing.Token).ConfigureAwait(false);
            room -= batch?.Weight ?? 0;
            response[feed.Partition] = new OwnedSteps(feed.Head, batch);
        }
        return response;
    }

    public override Dictionary<PartitionId, OwnedSteps> ReadResponse(ref RecordDecoder decoder)
    {
        var response = new Dictionary<PartitionId, OwnedSteps>();
        for (var left = decoder.ReadCount(); left > 0; left--)
        {
            var each = new PartitionId(decoder.ReadCount());
            var head = new JournalOffset(decoder.ReadVarint());
            var batch = new RecordDecoder(decoder.ReadBytes());
            response[each] = new OwnedSteps(head, batch.AtEnd ? null : SentSteps.Read(ref batch, each));
        }
        return response;
    }

    protected override void WriteResponse(RecordEncoder encoder, Dictionary<PartitionId, OwnedSteps> response)
    {
        var nested = EncoderPool.Take();
        encoder.WriteVarint(response.Count);
        foreach (var (each, (head, batch)) in response)
        {
            nested.Rewind(0);
            if (batch is not null)
                SentSteps.Write(nested, batch);
            encoder.WriteVarint(each.Value);
            encoder.WriteVarint(head.Value);
            encoder.WriteBytes(nested.WrittenSpan);
        }
        EncoderPool.Return(nested);
    }

    private static async ValueTask<StepBatch?> TryReadAsync(PartitionFeed feed, JournalOffset from, CancellationToken closing)
    {
        try
        {
            return await feed.ReadStepsAsync(from, Size, filter: null, closing).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            return null; // its readers then ask that partition alone, and get the error
        }
    }

    private async ValueTask WaitAsync(PartitionRouter router, CancellationToken waitLimit)
    {
        var asked = router.OwnerOf(Partition);
        if (wanted.Any(each => router.HeadOf(each.Key) is not { } head || head > each.Value))
            return;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(waitLimit);
        var records = wanted.Select(each => router.FeedOf(each.Key)?.WaitForRecordAsync(each.Value, waiting.Token).AsTask());
        await Task.WhenAny([.. records.Select(wait => wait ?? Task.CompletedTask), asked.Feed.StoppedAsync(waiting.Token).AsTask()])
            .ConfigureAwait(false);
        await router.Scheduler.CancelAsync(waiting).ConfigureAwait(false);
    }
}
