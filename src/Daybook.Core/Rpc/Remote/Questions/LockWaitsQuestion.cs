using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <inheritdoc cref="IPartitionClient.LockWaitsAsync"/>
internal sealed class LockWaitsQuestion(PartitionId partition) : Question<IReadOnlyList<LockWait>>
{
    private const int LeastBytes = 4;

    public override QuestionKind Kind => QuestionKind.LockWaits;

    public override PartitionId Partition => partition;

    public static LockWaitsQuestion Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override void Write(RecordEncoder encoder) => encoder.WriteVarint(partition.Value);

    public override ValueTask<IReadOnlyList<LockWait>> AskAsync(IPartitionClient owner, CancellationToken cancellationToken) =>
        owner.LockWaitsAsync(partition, cancellationToken);

    public override IReadOnlyList<LockWait> ReadAnswer(ref RecordDecoder decoder)
    {
        var waits = new LockWait[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < waits.Length; i++)
            waits[i] = new LockWait(decoder.ReadStream(), decoder.ReadText(), decoder.ReadCount());
        return waits;
    }

    protected override void WriteAnswer(RecordEncoder encoder, IReadOnlyList<LockWait> answer)
    {
        encoder.WriteVarint(answer.Count);
        foreach (var wait in answer)
        {
            encoder.WriteText(wait.Stream.Value);
            encoder.WriteText(wait.Holder);
            encoder.WriteVarint(wait.Waiting);
        }
    }
}
