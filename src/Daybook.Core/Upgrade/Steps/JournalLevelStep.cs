using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Raises a journal to the book's level while its partition serves. The manifest comes first: older releases cannot read it, so none can
/// take the journal over. Only then does the owner write entries of the new level.
/// </summary>
internal sealed class JournalLevelStep : UpgradeStep
{
    public override string Name => "Raise the level of the journals";

    public override bool IsPending(PartitionFacts partition) => partition.Journal.Level < partition.BookLevel;

    /// <summary>Follows each raise of the book's level, for as long as the ownership lasts.</summary>
    public void Start(JobSupervisor jobs, PartitionOwner owner, CurrentLevel level, UpgradeContext context)
    {
        if (owner.Journal.Manifest.WritesAt >= BookLevels.Newest)
            return;
        jobs.Start(
            new("journal-level") { Partition = owner.Id, HasWork = () => level.Value > owner.Journal.Manifest.WritesAt },
            async (job, token) =>
            {
                var next = await job.Progress.IdleUntilAsync(level.AboveAsync(owner.Journal.Manifest.WritesAt, token))
                    .ConfigureAwait(false);
                return await RaiseAsync(owner, next, context, token).ConfigureAwait(false);
            },
            owner.Ended);
    }

    private async ValueTask<NextRun> RaiseAsync(PartitionOwner owner, Version next, UpgradeContext context, CancellationToken token)
    {
        try
        {
            await LogAsync(owner.Id, context, () => owner.Journal.RaiseAsync(next, token)).ConfigureAwait(false);
            return next < BookLevels.Newest ? NextRun.Now : NextRun.Done;
        }
        catch (Exception e) when (!owner.Ended.IsCancellationRequested) // the manifest is in doubt, so the next owner continues
        {
            owner.Stop(e as DaybookException ?? new DaybookException(
                ErrorCode.StoreFailed, $"The level of partition {owner.Id} could not be raised: {e.Message}", e));
            return NextRun.Done;
        }
    }
}
