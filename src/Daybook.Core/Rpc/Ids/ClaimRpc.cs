using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Claims a command id at its <see cref="IdHome"/>, which responds with the earlier claimants.</summary>
internal sealed class ClaimRpc(PartitionId home, IdClaim claim) : IdRpc<Claimant[]>(RpcKind.Claim, home)
{
    public override bool Writes => claim.Claimant is not null;

    public static ClaimRpc Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()),
        new IdClaim(new CommandId(decoder.ReadGuid()), decoder.ReadVarint(), decoder.ReadByte() == 0 ? null : Claimant.Read(ref decoder)));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteGuid(claim.Key.Value);
        encoder.WriteVarint(claim.CausedAt);
        encoder.WriteByte(claim.Claimant is null ? (byte)0 : (byte)1);
        claim.Claimant?.Write(encoder);
    }

    public override async ValueTask<Claimant[]> RunAsync(PartitionRouter router)
    {
        var owner = router.OwnerOf(Partition);
        var request = new ClaimRequest(claim, place: null, earlier: []);
        while (true)
        {
            owner.Post(request);
            if (await request.Task.ConfigureAwait(false) is not { } place)
                return request.Earlier;
            request = new ClaimRequest(claim, place, await owner.Reads.FindClaimantsAsync(claim, place.Record).ConfigureAwait(false));
        }
    }

    public override Claimant[] ReadResponse(ref RecordDecoder decoder) => Claimant.ReadAll(ref decoder);

    protected override void WriteResponse(RecordEncoder encoder, Claimant[] response) => Claimant.WriteAll(encoder, response);
}
