using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Raises a journal to the book's level while its partition serves. The manifest comes first: older releases cannot read it, so none can
/// take the journal over. Only then does the owner write entries of the new level.
/// </summary>
internal sealed class JournalLevelStep : UpgradeStep
{
    public override string Name => "Raise the level of the journals";

    public override bool IsPending(PartitionFacts partition) => partition.Journal.Level < partition.BookLevel;

    /// <summary>Follows each raise of the book's level, for as long as the ownership lasts. Never throws.</summary>
    public async Task RunAsync(PartitionOwner owner, CurrentLevel level, UpgradeContext context)
    {
        try
        {
            while (owner.Journal.Manifest.WritesAt is var current && current < BookLevels.Newest)
            {
                var next = await level.AboveAsync(current, owner.Ended).ConfigureAwait(false);
                await LogAsync(owner.Id, context, () => owner.Journal.RaiseAsync(next, owner.Ended)).ConfigureAwait(false);
                owner.Post(new LevelRaised(next));
            }
        }
        catch (Exception e) // the state of the manifest is unknown, so the next owner takes it from here
        {
            if (!owner.Ended.IsCancellationRequested)
                owner.Stop(e as DaybookException ?? new DaybookException(
                    ErrorCode.StoreFailed, $"The level of partition {owner.Id} could not be raised: {e.Message}", e));
        }
    }
}
