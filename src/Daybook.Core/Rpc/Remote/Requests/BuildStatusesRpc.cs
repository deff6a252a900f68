using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>Asks the owner of a lead partition for the statuses of a build on several partitions. The response is
/// empty if that process does not run the build.</summary>
internal sealed class BuildStatusesRpc(PartitionId lead, ProjectionId projection, int build, IReadOnlyList<PartitionId> partitions)
    : RpcRequest<List<ProjectionStatus>>(RpcKind.BuildStatuses, lead)
{
    public override bool Writes => false;

    public static BuildStatusesRpc Read(ref RecordDecoder decoder)
    {
        var lead = new PartitionId(decoder.ReadCount());
        var projection = new ProjectionId(decoder.ReadText(), decoder.ReadCount());
        var build = decoder.ReadCount();
        var partitions = new List<PartitionId>();
        while (!decoder.AtEnd)
            partitions.Add(new PartitionId(decoder.ReadCount()));
        return new(lead, projection, build, partitions);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(projection.Name);
        encoder.WriteVarint(projection.Version);
        encoder.WriteVarint(build);
        foreach (var each in partitions)
            encoder.WriteVarint(each.Value);
    }

    public override async ValueTask<List<ProjectionStatus>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var statuses = new List<ProjectionStatus>();
        foreach (var each in partitions)
        {
            RequestCheck.Partition(each, owner.Map.Count);
            var call = new BuildCall(projection, build, RunnerCommand.Status, new Position(each, default));
            if (await owner.Builds.CarryOutAsync(call, cancellationToken).ConfigureAwait(false) is not { } status)
                return [];
            statuses.Add(status);
        }
        return statuses;
    }

    public override List<ProjectionStatus> ReadResponse(ref RecordDecoder decoder)
    {
        var statuses = new List<ProjectionStatus>();
        while (!decoder.AtEnd && statuses.Count < partitions.Count)
        {
            var status = SentBuildStatus.Read(ref decoder, projection, build, partitions[statuses.Count]);
            statuses.Add(decoder.ReadByte() == 0 ? status : SentBuildStatus.ReadParked(ref decoder, status));
        }
        return statuses;
    }

    protected override void WriteResponse(RecordEncoder encoder, List<ProjectionStatus> response)
    {
        foreach (var status in response)
        {
            SentBuildStatus.Write(encoder, status);
            encoder.WriteByte(status.ParkedAt is null ? (byte)0 : (byte)1);
            if (status.ParkedAt is { } parked)
                SentBuildStatus.WriteParked(encoder, parked);
        }
    }
}
