using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>The place of a process in its book, as far as it decides whether read models may be read there.</summary>
/// <param name="Partitions">Returns how many partitions the book has; null while that is not known.</param>
/// <param name="IsSpread">Whether several processes own partitions at the same time.</param>
internal sealed record ReadModelSite(Func<int?> Partitions, bool IsSpread)
{
    /// <summary>The place of a host without a book.</summary>
    public static ReadModelSite None { get; } = new(static () => null, IsSpread: true);

    /// <summary>Returns the read index of this process. A client has one once it has connected.</summary>
    public Func<ReadIndex> Index { get; init; } = static () => throw NoBook();

    /// <summary>Returns what opens the merges of ordered builds; with true, of stand-ins, which read the ledgers.</summary>
    public Func<bool, TransactionReaders> Readers { get; init; } = static _ => throw NoBook();

    /// <summary>Returns the id of the book; null while it is not known, and in a client.</summary>
    public Func<Guid?> Book { get; init; } = static () => null;

    /// <summary>How long a query waits to be current, see <see cref="DaybookOptions.RequestTimeout"/>.</summary>
    public TimeSpan RequestTimeout { get; init; }

    /// <summary>Returns whether a version may continue a build that an earlier release began in another order.</summary>
    public Func<ProjectionId, CancellationToken, ValueTask<bool>> KeepsOrder { get; init; } = static (_, _) => new(false);

    /// <summary>Returns whether no earlier release can open the book any more.</summary>
    public Func<bool> IsFinalized { get; init; } = static () => true;

    /// <summary>Waits until the book's store can be read. Returns null if the first attempt has failed, and in a client.</summary>
    public Func<CancellationToken, ValueTask<StoredBook?>> Storage { get; init; } = static _ => default;

    /// <summary>Whether the program has a retention policy.</summary>
    public bool HasRetention { get; init; }

    /// <summary>Returns whether the process has had no reason to wait for the book, and so expects to own it.</summary>
    public Func<bool> ExpectsBook { get; init; } = static () => false;

    /// <summary>Waits on the owner of a partition until a projection shows a record, which makes it store its checkpoint.</summary>
    public Func<string, Position, CancellationToken, ValueTask> WaitAtOwner { get; init; } = static (_, _, _) => default;

    /// <summary>In a client, returns the id of its book once the silos have confirmed it, or throws. Null in other processes.</summary>
    public Func<CancellationToken, ValueTask<Guid>>? ConfirmBook { get; init; }

    /// <summary>Encrypts the cursors of queries.</summary>
    public CursorKey Cursors { get; init; } = CursorKey.None;

    /// <summary>Null in a client.</summary>
    public ProjectionLeads? Leads { get; init; }

    /// <summary>Where no owner runs the versions of this process; null if nothing looks for that.</summary>
    public Vacancies? Vacancies { get; init; }

    private static DaybookException NoBook() => new(ErrorCode.Unavailable, "No book is open.");
}
