using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Raises the level of a book. It first marks the record, which keeps older processes from starting, and then looks for running
/// ones. So an older process is either refused or found. Each write is a compare-and-set, and anybody may resume an interrupted raise.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="scheduler">Runs the pause.</param>
/// <param name="time">Measures it.</param>
internal sealed class LevelRaise(StoredBook book, Scheduler scheduler, TimeProvider time)
{
    /// <summary>A starting process reads the level before it asks for a lease, and is not listed until then. One that takes longer than
    /// this is stopped when it gets a lease, by the level or by the format of the manifests.</summary>
    public static readonly TimeSpan StartingTime = TimeSpan.FromSeconds(2);

    /// <summary>Raises the book to the newest level.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an older process is running, or the book has not
    /// migrated yet.</exception>
    public ValueTask RunAsync(CancellationToken cancellationToken) =>
        RaiseAsync(stored => stored.Level >= BookLevels.V06 ? BookLevels.Newest : throw NotMigrated(), cancellationToken);

    /// <summary>Raises a book to level 0.6.0, unless it has reached that. No process of any earlier release may be running.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one is running.</exception>
    public ValueTask MigrateAsync(CancellationToken cancellationToken) => RaiseAsync(_ => BookLevels.V06, cancellationToken);

    /// <summary>Completes or undoes an interrupted raise.</summary>
    /// <inheritdoc cref="RunAsync" path="/exception"/>
    public ValueTask ResumeAsync(CancellationToken cancellationToken) =>
        RaiseAsync(stored => stored.Raising ?? stored.Level, cancellationToken);

    private async ValueTask RaiseAsync(Func<StoredLevel, Version> targetOf, CancellationToken cancellationToken)
    {
        await BookIdentity.ExpectHereAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var record = await book.Coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false) ?? throw NotMigrated();
            var (naming, stored) = NamingRecord.Parse(record.Value.Span);
            var target = targetOf(stored);
            if (stored.Level >= target)
                return;
            var isMarked = stored.Raising == target;
            if (isMarked && !book.Ledgers.ListsLocally)
                await scheduler.DelayAsync(StartingTime, time, cancellationToken).ConfigureAwait(false);
            var older = await book.FindOlderProcessesAsync(BookLevels.Newest, cancellationToken).ConfigureAwait(false) ?? [];
            var next = older.Count > 0 ? new StoredLevel(stored.Level)
                : isMarked ? new StoredLevel(target) : stored with { Raising = target };
            var isStored = next == stored
                || await NamingRecord.TryWriteAsync(book.Coordinator, naming, next, record.Version, cancellationToken)
                    .ConfigureAwait(false);
            if (isStored && older.Count > 0)
                throw target == BookLevels.V06 ? BookMigration.OlderAreRunning(older, stored.Level) : OlderAreRunning(older, stored.Level);
        }
    }

    private static DaybookException OlderAreRunning(IReadOnlyList<string> older, Version level) => new(ErrorCode.InvalidArgument,
        $"The upgrade was not finalized, because an older release of Daybook is running: {string.Join(", ", older)}. The book stays at " +
        $"level {level}. Stop or upgrade those processes, and try again. A process that has crashed counts until its leases expire.");

    private static DaybookException NotMigrated() => new(ErrorCode.InvalidArgument,
        "The upgrade was not finalized, because the book has not migrated yet. Start the upgraded application first.");
}
