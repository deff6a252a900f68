using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Coordination;

/// <summary>
/// Turns a copy of a book's folder or database into an independent book with its own id. It is meant for authors of storage providers.
/// </summary>
[Experimental("DAYBOOK900")]
public static class BookSeparation
{
    /// <summary>
    /// Turns a copy of a book, such as a restored production database, into an independent book with a new id. It turns off the copy's
    /// reactions, timers and message publishing, so that they do not repeat the original's work.
    /// </summary>
    /// <remarks>
    /// It also raises the copy's compatibility level to at least 0.6.0, and detaches it from the original's object storage prefixes and
    /// replicas. The book must be closed. After a failure, it cannot be opened until you call this again.
    /// </remarks>
    /// <param name="coordinator">The records of the copy.</param>
    /// <param name="changeId">Gives the book a new id, in its records and read models. Gets one to use, the same on a retry.</param>
    /// <param name="cancellationToken">Cancels the operation. Call the method again to finish it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no book, or it is too old.</exception>
    public static async ValueTask RunAsync(
        ICoordinator coordinator, Func<Guid, Task> changeId, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        ArgumentNullException.ThrowIfNull(changeId);
        var (naming, stored) = NamingRecord.Parse((await ReadNamingAsync(coordinator, cancellationToken).ConfigureAwait(false)).Value.Span);
        await SideEffectRecord.TurnOffAsync(coordinator, naming, stored.Level, cancellationToken).ConfigureAwait(false);
        var proposed = Scheduler.ThreadPool.NewId().ToString("D");
        var id = await BookIdentity.ReadOrCreateAsync(coordinator, BookKeys.Separating, proposed, cancellationToken).ConfigureAwait(false);

        await new OffloadedLedgers(coordinator).LeaveRootsAsync(cancellationToken).ConfigureAwait(false);
        await DeleteAsync(coordinator, BookKeys.Placements, cancellationToken).ConfigureAwait(false);
        await DeleteAsync(coordinator, BookKeys.Assignment, cancellationToken).ConfigureAwait(false);
        foreach (var prefix in BookKeys.OfReplicas)
        {
            foreach (var key in await coordinator.ListAsync(prefix, cancellationToken).ConfigureAwait(false))
                await DeleteAsync(coordinator, key, cancellationToken).ConfigureAwait(false);
        }
        await changeId(Guid.Parse(id)).ConfigureAwait(false);
        await DeleteAsync(coordinator, BookKeys.Separating, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Declares that a moved or copied book replaces its original, so that its side effects may run where it is now.</summary>
    /// <param name="coordinator">The records of the book.</param>
    /// <param name="cancellationToken">Cancels the operation. It can be repeated.</param>
    public static async ValueTask AdoptAsync(ICoordinator coordinator, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        await LocationRecord.AdoptAsync(coordinator, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<CoordinationRecord> ReadNamingAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        await BookIdentity.ExpectHereAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (await StoredBook.ReadPartitionsAsync(coordinator, cancellationToken).ConfigureAwait(false) is null)
            throw new DaybookException(ErrorCode.InvalidArgument, "There is no book here. Check the folder or the address.");
        var naming = await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                "Only releases before 0.2.0 have opened this book, so it cannot be separated in place. Nothing was changed. Back it up, " +
                "and run 'daybook restore'.");
        return await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } id
            && Guid.TryParse(id.Value.Span, out _)
            ? naming
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "This is the target of a restore or move that has not finished. Nothing was changed. Copy a complete book.");
    }

    private static async ValueTask DeleteAsync(ICoordinator coordinator, string key, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
            await coordinator.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
    }
}
