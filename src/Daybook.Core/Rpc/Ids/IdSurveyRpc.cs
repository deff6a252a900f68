using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Asks the process that owns a partition which of all its partitions may have some command ids. It responds from memory.
/// Level 0.5.0.</summary>
internal sealed class IdSurveyRpc(PartitionId partition, IdQuery[] queries) : RpcRequest<IdSurvey>(RpcKind.IdSurvey, partition)
{
    private const int LeastQueryBytes = 18;

    public override bool Writes => false;

    public static IdSurveyRpc Read(ref RecordDecoder decoder)
    {
        var (partition, queries) = (new PartitionId(decoder.ReadCount()), new IdQuery[decoder.ReadCountOf(LeastQueryBytes)]);
        for (var i = 0; i < queries.Length; i++)
            queries[i] = new IdQuery(new CommandId(decoder.ReadGuid()), decoder.ReadVarint(), new PartitionId(decoder.ReadCount()));
        return new IdSurveyRpc(partition, queries);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(queries.Length);
        foreach (var query in queries)
        {
            encoder.WriteGuid(query.Id.Value);
            encoder.WriteVarint(query.CausedAt);
            encoder.WriteVarint(query.Asker.Value);
        }
    }

    public override ValueTask<IdSurvey> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        _ = owner.Router.OwnerOf(Partition); // throws with the reason if there is none
        return owner.Router.Ids?.Survey(queries, revokes: true) is { } survey && survey.Covered.Contains(Partition)
            ? new(survey)
            : throw PartitionErrors.Unsure(Partition);
    }

    public override IdSurvey ReadResponse(ref RecordDecoder decoder)
    {
        var survey = new IdSurvey([], []);
        for (var left = decoder.ReadCountOf(1); left > 0; left--)
            survey.Covered.Add(new PartitionId(decoder.ReadCount()));
        for (var left = decoder.ReadCountOf(2); left > 0; left--)
            survey.Hits.Add((decoder.ReadCount(), new PartitionId(decoder.ReadCount())));
        return survey;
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
    }
}
