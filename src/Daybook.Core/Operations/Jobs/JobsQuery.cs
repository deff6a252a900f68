using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook.Core.Operations;

/// <summary>Asks the owner of a partition for all jobs of its process. The response is JSON, so that it can get more members.</summary>
internal sealed class JobsQuery(PartitionId partition)
    : JsonRpc<IReadOnlyList<JobStatus>>(Number, partition, JobsJson.Default.IReadOnlyListJobStatus)
{
    public const RpcKind Number = (RpcKind)120;

    public override bool Writes => false;

    public override bool FollowsOwner => false;

    public static JobsQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public static IReadOnlyList<JobStatus> StatusOf(JobSupervisor jobs) =>
        [.. jobs.Status().Select(job => job with { Process = RunningProcess.Here.Name })];

    public override ValueTask<IReadOnlyList<JobStatus>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(StatusOf(owner.Router.Jobs));
}
