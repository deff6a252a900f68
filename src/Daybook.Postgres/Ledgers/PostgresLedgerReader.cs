using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.Postgres.Ledgers;

/// <summary>Reads a ledger in blocks, and verifies each entry. It holds no connection between two blocks.</summary>
internal sealed class PostgresLedgerReader(LedgerState ledger, LedgerQueries queries, KnownLedgers known, LedgerTail tail) : ILedgerReader
{
    public LedgerId Id => ledger.Id;

    public ReadOnlyMemory<byte> Metadata => ledger.Metadata;

    public bool IsClosed => ledger.IsClosed;

    public EntryId LastAddConfirmed => ledger.Last;

    public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        Verified(entry, (await ReadBlockAsync(entry, entry, cancellationToken).ConfigureAwait(false))[0]);

    public async IAsyncEnumerable<LedgerEntry> ReadAsync(
        EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var next = first; next <= last;)
        {
            foreach (var stored in await ReadBlockAsync(next, last, cancellationToken).ConfigureAwait(false))
            {
                yield return Verified(next, stored);
                next = next.Next;
            }
        }
    }

    public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        tail.WaitAsync(ledger, entry, cancellationToken);

    /// <returns>At least one row.</returns>
    private async ValueTask<List<StoredEntry?>> ReadBlockAsync(EntryId first, EntryId last, CancellationToken cancellationToken)
    {
        if (!ledger.IsDecided(first))
            await known.RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (ledger.IsDeleted)
            throw LedgerErrors.NoSuchLedger(Id);
        var confirmed = ledger.Last;
        if (first.Value < 0 || first > confirmed)
            throw LedgerErrors.NoSuchEntry(Id, first, confirmed);
        var block = await queries.ReadEntriesAsync(ledger, first, last < confirmed ? last : confirmed, cancellationToken)
            .ConfigureAwait(false);
        return block.Count > 0 ? block : throw LedgerErrors.NoSuchLedger(Id);
    }

    private LedgerEntry Verified(EntryId entry, StoredEntry? stored) =>
        stored is not { } found || found.Id != entry ? throw queries.Damaged(Id, entry, "is missing")
        : Crc32C.Compute(found.Data) != found.Checksum ? throw queries.Damaged(Id, entry, "does not match its checksum")
        : new LedgerEntry(entry, found.Data);
}
