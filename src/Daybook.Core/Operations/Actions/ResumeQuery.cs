using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Resumes a parked projection. Fails like <see cref="IProjections.Retry"/> and <see cref="IProjections.Skip"/>.</summary>
/// <param name="projection">The name of the projection.</param>
/// <param name="partition">Where it is parked.</param>
/// <param name="skip">The offset of the event to skip; null to retry it.</param>
internal sealed class ResumeQuery(string projection, PartitionId partition, JournalOffset? skip) : ActionRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)15;

    public override bool Writes => true;

    public override bool FollowsOwner => false;

    public static ResumeQuery Read(ref RecordDecoder decoder)
    {
        var (projection, partition, skip) = (decoder.ReadText(), new PartitionId(decoder.ReadCount()), decoder.ReadVarint());
        return new ResumeQuery(projection, partition, skip == 0 ? null : new JournalOffset(skip - 1));
    }

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(projection);
        base.Write(encoder);
        encoder.WriteVarint(skip is { } offset ? offset.Value + 1 : 0);
    }

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (skip is { } offset)
            owner.Projections.Skip(projection, new Position(Partition, offset));
        else
            owner.Projections.Retry(projection, Partition);
        return new(true);
    }
}
