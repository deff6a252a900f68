using Daybook.BookKeeper.Quorums;

namespace Daybook.BookKeeper.Store;

/// <summary>
/// How a book keeps its ledgers on BookKeeper, given to
/// <see cref="BookKeeperBuilderExtensions.UseBookKeeper{TBuilder}(TBuilder, BookKeeperOptions, BookKeeperStoreOptions, string)"/>.
/// </summary>
public sealed record BookKeeperStoreOptions
{
    /// <summary>The ensemble size (E): the number of bookies that a ledger's entries are striped across. Default 3.</summary>
    public int Ensemble { get; init; } = 3;

    /// <summary>The write quorum (Qw): the number of bookies that each entry is written to. Default 3.</summary>
    public int WriteQuorum { get; init; } = 3;

    /// <summary>
    /// The ack quorum (Qa): the number of bookies that must have an entry on disk before it is acknowledged. Default 2. Acknowledged
    /// entries survive the loss of Qa - 1 bookies.
    /// </summary>
    public int AckQuorum { get; init; } = 2;

    /// <summary>
    /// Whether a new ledger may use fewer bookies than <see cref="Ensemble"/>, down to <see cref="AckQuorum"/>, when too few are writable.
    /// The ack quorum stays the same, but the ledger's writer tolerates fewer additional failures. Default true.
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
