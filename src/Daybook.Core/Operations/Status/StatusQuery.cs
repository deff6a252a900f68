using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>The status of the process that has a partition, including all its other partitions.</summary>
internal sealed class StatusQuery(PartitionId partition) : RpcRequest<ProcessStatus>(Number, partition)
{
    public const RpcKind Number = (RpcKind)14;

    public override bool Writes => false;

    public override bool FollowsOwner => false;

    public static StatusQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<ProcessStatus> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (owner.Router.Closing.HasBegun)
            throw BookClosing.Error();
        var partitions = owner.Router.Status().Where(status => status.IsOwned || status.Error is not null);
        return new(new ProcessStatus(RunningProcess.Here.Name, [.. partitions], owner.Features.Get<RunningRegistry>().Status));
    }

    public override ProcessStatus ReadResponse(ref RecordDecoder decoder) => SentStatus.Read(ref decoder);

    protected override void WriteResponse(RecordEncoder encoder, ProcessStatus response) => SentStatus.Write(encoder, response);
}

/// <summary>The status of one process of a book.</summary>
/// <param name="Process">The name of the process, as in leases.</param>
/// <param name="Partitions">The partitions that it owns or waits for.</param>
/// <param name="Projections">The projections and reactions that run on them.</param>
internal sealed record ProcessStatus(
    string Process, IReadOnlyList<PartitionStatus> Partitions, IReadOnlyList<ProjectionStatus> Projections);
