using Daybook.BookKeeper.Quorums;

namespace Daybook.BookKeeper.Store;

/// <summary>
/// Options for storing a book's events in Apache BookKeeper, such as the number of copies. Pass them to
/// <see cref="BookKeeperBuilderExtensions.UseBookKeeper{TBuilder}(TBuilder, BookKeeperOptions, BookKeeperStoreOptions, string)"/>.
/// </summary>
public sealed record BookKeeperStoreOptions
{
    /// <summary>The number of bookies (storage servers) that a ledger's entries are spread across. Default 3.</summary>
    public int Ensemble { get; init; } = 3;

    /// <summary>The number of bookies (storage servers) that each entry is written to. Default 3.</summary>
    public int WriteQuorum { get; init; } = 3;

    /// <summary>
    /// The number of bookies (storage servers) that must have an entry on disk before the write succeeds. Default 2, so a successful write
    /// survives the loss of one bookie.
    /// </summary>
    /// <remarks>Acknowledged entries survive the loss of <c>AckQuorum - 1</c> bookies.</remarks>
    public int AckQuorum { get; init; } = 2;

    /// <summary>
    /// Whether a new ledger may use fewer storage servers than <see cref="Ensemble"/> when too few accept writes. Each write still needs
    /// <see cref="AckQuorum"/> copies, so fewer servers can then fail safely. Default true.
    /// </summary>
    public bool AllowSmallerEnsembles { get; init; } = true;

    /// <summary>The checksum that detects corrupt entries. Default <see cref="DigestType.Crc32C"/>.</summary>
    public DigestType Digest { get; init; } = DigestType.Crc32C;

    /// <summary>
    /// The ledgers' password. It prevents applications from using each other's ledgers by mistake, and is stored in ZooKeeper as plain
    /// text. Default: none.
    /// </summary>
    public ReadOnlyMemory<byte> Password { get; init; }

    /// <summary>
    /// The book's name, stored in each ledger's metadata so that books can share a cluster. The store lists only ledgers with this name.
    /// Default <c>daybook</c>.
    /// </summary>
    public string Book { get; init; } = "daybook";

    /// <inheritdoc cref="Ledgers.IReplicationSettings.FollowsRecord"/>
    internal bool FollowsRecord { get; init; }

    internal QuorumSizes Sizes => new(Ensemble, WriteQuorum, AckQuorum);

    internal void Validate()
    {
        if (Sizes.Problem is { } problem)
            throw new BookKeeperException(BookKeeperError.IncorrectParameter, problem);
        if (string.IsNullOrEmpty(Book))
            throw new BookKeeperException(BookKeeperError.IncorrectParameter,
                $"the option {nameof(BookKeeperStoreOptions)}.{nameof(Book)} is empty");
    }
}
