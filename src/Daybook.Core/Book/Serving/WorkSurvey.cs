using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook;

/// <summary>Adds the failures that are too far apart to show by themselves: those of jobs and long takeovers.</summary>
internal sealed class WorkSurvey(FailedWork failed, JobSupervisor jobs, PartitionRouter router)
{
    private Dictionary<Job, (Exception Error, bool IsExplained)> _firstFaults = [];

    /// <summary>Whether any job is failing, even one that would not move with the partitions.</summary>
    public bool HasFailingJob => _firstFaults.Count > 0;

    /// <param name="isExplained">Whether the probe has found a problem.</param>
    /// <param name="hasBrokenPeer">Whether another node has one. Jobs depend on its partitions.</param>
    public WorkFailure[] Run(bool isExplained, bool hasBrokenPeer)
    {
        if (isExplained)
            failed.NoteExplained();
        if (router.RetriedTakeover is { } takeover)
            failed.Note(FailedWork.Takeovers, takeover);

        (var before, _firstFaults) = (isExplained || hasBrokenPeer ? [] : _firstFaults, []);
        foreach (var job in jobs.All)
        {
            if (job.Progress.Fault is not { } fault || !FailedWork.MayBeLocal(fault) || LacksOtherPartition(fault))
                continue;
            var first = _firstFaults[job] = before.GetValueOrDefault(job, (fault, isExplained || hasBrokenPeer));
            // After a single failure, a job that is not parked may only be waiting for its retry.
            var isParked = !first.IsExplained && fault is DaybookException { IsTransient: false } && job.Status().State == JobState.Waiting;
            if ((fault != first.Error || isParked) && WouldMove(job.Options))
                failed.Note($"the job {job.Options.Name} {job.Options.Instance}".TrimEnd(), fault);
        }
        return failed.Current();
    }

    private static bool LacksOtherPartition(Exception fault) => fault.InnerException is DaybookException { Code: ErrorCode.NotOwner };

    private bool WouldMove(JobOptions job) => router.Owners.Any(owner => job.FollowsPartitions || owner.Id == job.Partition);
}
