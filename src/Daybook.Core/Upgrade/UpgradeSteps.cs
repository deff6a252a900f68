using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Upgrade;

/// <summary>Lists the upgrade steps, and reports how far a book is with them.</summary>
internal static class UpgradeSteps
{
    public static CommandIndexStep CommandIndex { get; } = new();

    public static ReactionProgressStep ReactionProgress { get; } = new();

    public static TimerImportStep Timers { get; } = new();

    public static JournalLevelStep JournalLevel { get; } = new();

    /// <summary>In the order of the levels that they lead to. The first runs before a partition serves, the next two when its read models
    /// are open, and the last when the upgrade is finalized.</summary>
    public static IReadOnlyList<UpgradeStep> All { get; } = [CommandIndex, ReactionProgress, Timers, JournalLevel];

    /// <summary>Works on a running book and on a closed one, and writes nothing.</summary>
    /// <exception cref="DaybookException">There is no book, or this release is too old for it.</exception>
    public static async Task<UpgradeStatus> ReadStatusAsync(StoredBook book, CancellationToken cancellationToken)
    {
        await BookIdentity.ExpectHereAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        var total = await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false);
        var stored = await StoredLevel.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        var isTentative = await ReactionProgressStep.FindPendingAsync(book, cancellationToken).ConfigureAwait(false);
        var partitions = await book.ReadJournalsAsync(cancellationToken)
            .Select(journal => new PartitionFacts(journal, stored.Level, isTentative(journal.Partition)))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        var steps = All.Select(step => new UpgradeProgress(step.Name, total - partitions.Count(step.IsPending), total));
        var older = await book.FindOlderProcessesAsync(BookLevels.Newest, cancellationToken).ConfigureAwait(false);
        return new(stored.Level, BookLevels.Newest, stored.Raising is not null, older, [.. steps.Where(step => step.Done < total)]);
    }
}
