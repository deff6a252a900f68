using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Asks the owner of a partition for all jobs of its process. The response is JSON, so that it can get more members.</summary>
internal sealed class JobsQuery(PartitionId partition)
    : JsonRpc<IReadOnlyList<JobStatus>>(Number, partition, JobsJson.Default.IReadOnlyListJobStatus)
{
    public const RpcKind Number = (RpcKind)120;

    public override bool Writes => false;

    public override bool FollowsOwner => false;

    public static JobsQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    /// <summary>A job alone does not know that its consumer waits for an operator, or has given up on events.</summary>
    public static IReadOnlyList<JobStatus> StatusOf(JobSupervisor jobs, IReadOnlyList<ProjectionStatus> consumers)
    {
        var statuses = consumers.ToLookup(status => (status.Projection.Name, status.Partition.Value));
        return
        [
            .. from job in jobs.Status()
               let whole = ProgressWatch.ConsumerOf(job) is { } consumer ? WithConsumer(job, [.. statuses[consumer]]) : job
               select whole with { Process = RunningProcess.Here.Name },
        ];
    }

    public override ValueTask<IReadOnlyList<JobStatus>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(StatusOf(owner.Router.Jobs, owner.Features.Get<RunningRegistry>().Status));

    private static JobStatus WithConsumer(JobStatus job, List<ProjectionStatus> builds)
    {
        var isHeldUp = job.State is JobState.Waiting or JobState.Failing;
        var isErased = isHeldUp && builds.Exists(status => status.Error == ErasedErrors.Text);
        return job with
        {
            IsStuck = job.IsStuck || (isHeldUp && builds.Exists(ProgressWatch.IsHalted)),
            DeadLetters = builds.Sum(status => status.DeadLetters),
            Reason = isErased ? ErasedErrors.Text : job.Reason,
            LastError = isErased && job.State == JobState.Failing ? ErasedErrors.Text : job.LastError,
        };
    }
}
