using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The next records of a partition for a reader by transaction, as soon as there are any. It fails when the partition has had no
/// owner for the request timeout, so that the reader can report why it waits.</summary>
/// <param name="partition">The partition.</param>
/// <param name="from">The first record wanted.</param>
/// <param name="most">About how many records are wanted. Fewer come when they are large. Its bytes do not cross the network.</param>
internal sealed class StepsRpc(PartitionId partition, JournalOffset from, ReadLimit most)
    : RpcRequest<StepBatch>(RpcKind.Steps, partition)
{
    private const int MostRecords = 1000;

    public override bool Writes => false;

    /// <inheritdoc cref="FeedRpc.Filter"/>
    public RangeFilter? Filter { get; init; }

    public override bool MayBeSlow => true;

    public static StepsRpc Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), new JournalOffset(decoder.ReadVarint()), decoder.ReadCount())
        {
            Filter = RangeFilter.Read(ref decoder),
        };

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(from.Value);
        encoder.WriteVarint(most.Records);
        Filter?.Write(encoder);
    }

    public override ValueTask<StepBatch> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ReadOnAsync(
            Partition, from,
            (feed, token) => feed.ReadStepsAsync(from, most with { Records = Math.Min(most.Records, MostRecords) }, Filter, token),
            cancellationToken);

    public override StepBatch ReadResponse(ref RecordDecoder decoder) => SentSteps.Read(ref decoder, Partition);

    protected override void WriteResponse(RecordEncoder encoder, StepBatch response) => SentSteps.Write(encoder, response);
}
