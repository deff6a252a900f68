using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Asks the process that owns a partition which of all its partitions may have some command ids. It responds from memory.
/// </summary>
/// <param name="partition">One partition of the process.</param>
/// <param name="queries">The ids.</param>
/// <param name="isClaiming">Whether the sender also claims its ids. The response then says whether the receiver does.</param>
internal sealed class IdSurveyRpc(PartitionId partition, IdQuery[] queries, bool isClaiming = false)
    : RpcRequest<IdSurvey>(isClaiming ? RpcKind.ClaimingSurvey : RpcKind.IdSurvey, partition)
{
    private const int LeastQueryBytes = 18;

    public override bool Writes => false;

    public static IdSurveyRpc Read(ref RecordDecoder decoder, bool isClaiming)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var queries = decoder.ReadList(LeastQueryBytes, (ref decoder) => IdQuery.Read(ref decoder));
        return new IdSurveyRpc(partition, queries, isClaiming);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(queries.Length);
        foreach (var query in queries)
            query.Write(encoder);
    }

    public override async ValueTask<IdSurvey> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await owner.Router.RenewLeasesAsync().ConfigureAwait(false);
        _ = owner.Router.OwnerOf(Partition); // throws with the reason if there is none
        if (!isClaiming)
            owner.Router.Ids?.Period?.Doubt(); // first, so that each clearance either is revoked or sees the doubt
        return owner.Router.Ids?.Survey(queries, revokes: true) is { } survey && survey.Covered.Contains(Partition)
            ? survey
            : throw PartitionErrors.Unsure(Partition);
    }

    public override IdSurvey ReadResponse(ref RecordDecoder decoder)
    {
        var survey = new IdSurvey([], []);
        for (var left = decoder.ReadCountOf(1); left > 0; left--)
            survey.Covered.Add(new PartitionId(decoder.ReadCount()));
        for (var left = decoder.ReadCountOf(2); left > 0; left--)
            survey.Hits.Add((decoder.ReadCount(), new PartitionId(decoder.ReadCount())));
        return isClaiming ? survey with { IsClaiming = decoder.ReadByte() != 0 } : survey;
    }

    protected override void WriteResponse(RecordEncoder encoder, IdSurvey response)
    {
        encoder.WriteVarint(response.Covered.Count);
        foreach (var covered in response.Covered)
            encoder.WriteVarint(covered.Value);
        encoder.WriteVarint(response.Hits.Count);
        foreach (var (query, holder) in response.Hits)
        {
            encoder.WriteVarint(query);
            encoder.WriteVarint(holder.Value);
        }
        if (isClaiming)
            encoder.WriteByte(response.IsClaiming ? (byte)1 : (byte)0);
    }
}
