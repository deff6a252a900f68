using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Revokes the clearances of a partition that has claimed a command id, and then asks it for what it has recorded under the id.
/// An owner before the one that claimed knows of neither, so it does not respond.</summary>
internal sealed class ClaimantRpc(Claimant claimant, IdQuery query) : IdRpc<FoundCommand?>(RpcKind.Claimant, claimant.Partition)
{
    public override bool Writes => false;

    public static ClaimantRpc Read(ref RecordDecoder decoder) => new(Claimant.Read(ref decoder), IdQuery.Read(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        claimant.Write(encoder);
        query.Write(encoder);
    }

    public override async ValueTask<FoundCommand?> RunAsync(PartitionRouter router)
    {
        var owner = router.OwnerOf(Partition);
        if (owner.Journal.Epoch < claimant.Epoch)
            throw PartitionErrors.Superseded(Partition);
        router.Ids?.RevokeOthers(query);
        return await RecordedCommandRpc.FindAsync(owner, query.Id, query.CausedAt).ConfigureAwait(false);
    }

    public override FoundCommand? ReadResponse(ref RecordDecoder decoder) => RecordedCommandRpc.ReadFound(ref decoder, query.Id);

    protected override void WriteResponse(RecordEncoder encoder, FoundCommand? response) =>
        RecordedCommandRpc.WriteFound(encoder, response);
}
