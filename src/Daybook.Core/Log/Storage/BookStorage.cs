using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>Where a book keeps its ledgers and records, open and checked against the book's options.</summary>
/// <param name="Ledgers">Where the ledgers are.</param>
/// <param name="Coordinator">Where the records and leases are.</param>
/// <param name="Book">The id of the book.</param>
/// <param name="Unnamed">Ledgers without records that no manifest named at the opening; each partition's owner deletes its own.</param>
internal sealed record BookStorage(
    ILedgerStore Ledgers, ICoordinator Coordinator, Guid Book, IReadOnlyList<FoundLedger> Unnamed) : IAsyncDisposable
{
    internal const string PartitionsKey = PartitionsRecord.Key;

    /// <summary>Under which the coordinator keeps the plugins that all processes serve.</summary>
    internal const string PluginsKey = "plugins";

    /// <summary>What it has of the book that it was made of with another number of partitions; null for most.</summary>
    public FormerPositions? Former { get; init; }

    /// <summary>How it spells keys in the names of streams.</summary>
    public BookNaming Naming { get; init; } = BookNaming.Exact;

    /// <summary>Knows where the copies of its ledgers are; null in a store that has one of each.</summary>
    public IReplicatedLedgers? Replicas { get; init; }

    /// <summary>What is disposed of with it.</summary>
    public OwnedParts Parts { get; init; } = new();

    /// <summary>Opens both, and the tiers if there are some; when anything fails, none stays open.</summary>
    public static async ValueTask<BookStorage> OpenAsync(
        Func<CancellationToken, ValueTask<ILedgerStore>> ledgers, Func<CancellationToken, ValueTask<ICoordinator>> coordinator,
        Func<ILedgerStore, ICoordinator, ILedgerStore>? tiers,
        Action<ILedgerStore> check, int partitions, KeyNaming? choice, Random random, CancellationToken cancellationToken)
    {
        var parts = new OwnedParts();
        try
        {
            var store = parts.Own(await ledgers(cancellationToken).ConfigureAwait(false));
            check(store);
            var records = parts.Own(await coordinator(cancellationToken).ConfigureAwait(false));
            store = await RelocatedLedgers.OfBookAsync(store, records, cancellationToken).ConfigureAwait(false);
            var replicas = store as IReplicatedLedgers;
            var layout = new PartitionsRecord(partitions, (store as RelocatedLedgers)?.Relocation);
            if (tiers is not null)
                store = parts.Own(tiers(store, records));
            var unnamed = await AuditAsync(store, records, tiers is not null, cancellationToken).ConfigureAwait(false);
            await CheckPartitionsAsync(records, layout, cancellationToken).ConfigureAwait(false);
            var book = await BookIdentity.EstablishAsync(records, random, cancellationToken).ConfigureAwait(false);
            var former = await FormerPositions.ReadAsync(records, cancellationToken).ConfigureAwait(false);
            var naming = await NamingRecord.EstablishAsync(store, records, choice, cancellationToken).ConfigureAwait(false);
            return new BookStorage(store, records, book, unnamed) { Former = former, Naming = naming, Replicas = replicas, Parts = parts };
        }
        catch
        {
            await parts.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The number of partitions of the book that a coordinator has; null when it has none.</summary>
    public static async ValueTask<int?> ReadPartitionsAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        (await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false))?.Count;

    public ValueTask DisposeAsync() => Parts.DisposeAsync();

    private static async ValueTask<IReadOnlyList<FoundLedger>> AuditAsync(
        ILedgerStore ledgers, ICoordinator coordinator, bool hasTiers, CancellationToken cancellationToken)
    {
        try
        {
            return await new LedgerAudit(ledgers, coordinator).RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException mismatch) when (!hasTiers && mismatch.Code == ErrorCode.Corrupted)
        {
            await OffloadedLedgers.ExpectNoneAsync(coordinator, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    private static async ValueTask CheckPartitionsAsync(
        ICoordinator coordinator, PartitionsRecord wanted, CancellationToken cancellationToken)
    {
        var made = PartitionsRecord.Parse(
            await BookIdentity.ReadOrCreateAsync(coordinator, PartitionsKey, $"{wanted}", cancellationToken).ConfigureAwait(false));
        if (made.Relocation != wanted.Relocation)
            throw new DaybookException(ErrorCode.Unavailable, "The book was moved here while it was being opened. Open it again.");
        if (made.Count != wanted.Count)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(DaybookOptions)}.{nameof(DaybookOptions.Partitions)} is {wanted.Count}, but this book was made with " +
                $"{made.Count}. Set it to {made.Count}, or make a book with another number by 'daybook repartition'.");
    }
}
