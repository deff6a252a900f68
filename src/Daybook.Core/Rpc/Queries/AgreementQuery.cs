using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Makes the process that should own a partition serve what the processes of the book have agreed on. Fails with
/// <see cref="ErrorCode.InvalidArgument"/> and the reason if it cannot.</summary>
/// <param name="partition">The partition. It may have no owner, because what was agreed on cannot be served.</param>
/// <param name="considers">Only checks whether the process could serve what is proposed.</param>
internal sealed class AgreementQuery(PartitionId partition, bool considers) : ActionRpc(RpcKind.Agreement, partition)
{
    public override bool Writes => !considers;

    public override bool FollowsOwner => false;

    public static AgreementQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte(considers ? (byte)1 : (byte)0);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.Agreement.ReachAsync(considers, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
