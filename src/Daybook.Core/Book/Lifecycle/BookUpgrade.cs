using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Upgrade;
using Daybook.Jobs;

namespace Daybook;

/// <summary>The points at which the <see cref="UpgradeSteps"/> attach to a book that starts.</summary>
internal sealed class BookUpgrade(BookPlan plan, Opening<StoredBook> storage, CurrentLevel level)
{
    private readonly UpgradeContext _context = new(plan.Time, plan.Logger);

    /// <summary>A partition has been replayed, and does not serve yet.</summary>
    public ValueTask ReplayedAsync(PartitionId partition, CommandIndexer indexer, CancellationToken cancellationToken) =>
        UpgradeSteps.CommandIndex.RunAsync(partition, indexer, _context, cancellationToken);

    /// <summary>A partition has a new owner.</summary>
    public void Owned(PartitionOwner owner) => UpgradeSteps.JournalLevel.Start(plan.Jobs, owner, level, _context);

    /// <summary>A reaction with a tentative start has read its checkpoint from the sink.</summary>
    public ValueTask<ProgressState> ReactionStartingAsync(
        string reaction, PartitionId partition, ProgressState inSink, CancellationToken cancellationToken) =>
        ReactionProgressStep.RunAsync(storage.Value!, reaction, partition, inSink, cancellationToken);

    /// <summary>The timer table of a truncated journal is claimed, and its runner has not started.</summary>
    public ValueTask TimersStartingAsync(Book book, TimerTableStart table, CancellationToken cancellationToken) =>
        UpgradeSteps.Timers.RunAsync(table, book, plan.Models.Now.Codec, _context, cancellationToken);

    public void Start(JobSupervisor jobs) =>
        new LevelWatch(storage, level, plan.Options.FinalizeUpgradeAfter, plan.Scheduler, plan.Time, plan.Logger).Start(jobs);
}
