using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.Postgres.Ledgers;

/// <summary>Reads a ledger in blocks, and verifies each row. It holds no connection between two blocks.</summary>
internal sealed class PostgresLedgerReader(LedgerState ledger, LedgerQueries queries, KnownLedgers known, LedgerTail tail) : ILedgerReader
{
    public LedgerId Id => ledger.Id;

    public ReadOnlyMemory<byte> Metadata => ledger.Metadata;

    public bool IsClosed => ledger.IsClosed;

    public EntryId LastAddConfirmed => ledger.Last;

    public async ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        Verified(entry, (await ReadBlockAsync(entry, entry, cancellationToken).ConfigureAwait(false))[0]).First();

    public async IAsyncEnumerable<LedgerEntry> ReadAsync(
        EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var next = first; next <= last;)
        {
            foreach (var row in await ReadBlockAsync(next, last, cancellationToken).ConfigureAwait(false))
            {
                foreach (var entry in Verified(next, row).TakeWhile(entry => entry.Id <= last))
                {
                    yield return entry;
                    next = next.Next;
                }
            }
        }
    }

    public ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default) =>
        tail.WaitAsync(ledger, entry, cancellationToken);

    /// <returns>At least one row.</returns>
    private async ValueTask<List<EntryRow?>> ReadBlockAsync(EntryId first, EntryId last, CancellationToken cancellationToken)
    {
        if (!ledger.IsDecided(first))
            await known.RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (ledger.IsDeleted)
            throw LedgerErrors.NoSuchLedger(Id);
        var confirmed = ledger.Last;
        if (first.Value < 0 || first > confirmed)
            throw LedgerErrors.NoSuchEntry(Id, first, confirmed);
        return await queries.ReadEntriesAsync(ledger, first, last < confirmed ? last : confirmed, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The entries of a row from one on, which it must hold.</summary>
    private IEnumerable<LedgerEntry> Verified(EntryId from, EntryRow? row) =>
        row is null || row.First > from ? throw queries.Damaged(Id, from, "is missing")
        : row.Unpack()?.SkipWhile(entry => entry.Id < from) ?? throw queries.Damaged(Id, from, "does not match its checksum");
}
