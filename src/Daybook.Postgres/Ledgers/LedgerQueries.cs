using Daybook.Ledgers;
using Daybook.Postgres.Store;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Ledgers;

/// <summary>The statements that read ledgers.</summary>
internal sealed class LedgerQueries(StoreDatabase database)
{
    internal const string Columns = "id, token, metadata, closed, last";

    private const int BlockEntries = 1024;
    private static readonly int s_blockBytes = HeapLimit.Fraction(2048, 128 * 1024, 2 * 1024 * 1024);
    private const int PageLedgers = 10_000;

    /// <summary>After a takeover many commands read ranges. A connection for each would leave none for other replicas.</summary>
    private const int ConcurrentReads = 16;

    private readonly AsyncLock _reading = new(database.Options.Scheduler, ConcurrentReads);
    private readonly EntryReads _singles = new(database);

    private readonly string _ledgers = $"""
        select {Columns}, current_setting('synchronous_standby_names') <> '' and has_table_privilege(tableoid, 'update')
        from {database.Schema}.ledgers where id = any($1)
        """;

    /// <summary>Parameters: the ledger, its token, the first entry and the last. It avoids <c>min(last)</c>, which scans the rest of a
    /// ledger that is newer than the table's statistics.</summary>
    internal string EntriesSql { get; } = $"""
        select e.first, e.last, e.checksum, e.data
        from {database.Schema}.ledgers l left join (
            select first, last, checksum, data, sum(octet_length(data)) over (order by last) - octet_length(data) as before
            from {database.Schema}.entries where ledger = $1 and last between $3
                and coalesce((select last from {database.Schema}.entries where ledger = $1 and last >= $4 order by last limit 1), $4)
        ) e on e.before < {s_blockBytes}
        where l.id = $1 and l.token = $2 order by e.last
        """;

    internal static LedgerRow RowOf(NpgsqlDataReader row) => new(
        new LedgerId(row.GetInt64(0)), row.GetGuid(1), row.GetFieldValue<byte[]>(2), row.GetBoolean(3), new EntryId(row.GetInt64(4)));

    /// <returns>The ledgers that exist, and whether to call <see cref="AwaitStandbyAsync"/> before their rows are trusted. The tool and
    /// roles that may not write never call it.</returns>
    public async Task<(List<LedgerRow> Rows, bool MayBeUnreplicated)> ReadAsync(
        IEnumerable<LedgerId> ledgers, CancellationToken cancellationToken)
    {
        long[] ids = [.. ledgers.Select(ledger => ledger.Value)];
        var rows = await database.ReadAsync(_ledgers, row => (Row: RowOf(row), HasStandby: row.GetBoolean(5)), cancellationToken, ids)
            .ConfigureAwait(false);
        return (rows.ConvertAll(row => row.Row), !database.Options.MustExist && rows.Exists(row => row.HasStandby));
    }

    /// <summary>Waits until the synchronous standby has all that is visible. A commit whose wait for the standby was interrupted is
    /// visible at once, and a failover would take it back. A later commit proves that the standby has it.</summary>
    public async Task AwaitStandbyAsync(CancellationToken cancellationToken)
    {
        try
        {
            await database.FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (InDoubtException e)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"New entries in {database} cannot be read, because its synchronous standby has not confirmed them.", e);
        }
    }

    /// <summary>Reads the first rows that hold a range of entries, bounded by count and by size.</summary>
    /// <returns>At least one row, which is null if the ledger has none of the entries.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>, or the statement failed.</exception>
    public async Task<List<EntryRow?>> ReadEntriesAsync(
        LedgerState ledger, EntryId first, EntryId last, CancellationToken cancellationToken)
    {
        if (first == last)
            return [await _singles.ReadAsync(ledger, first, cancellationToken).ConfigureAwait(false)];
        using var turn = await WaitForTurnAsync(cancellationToken).ConfigureAwait(false);
        var rows = await database.ReadAsync(EntriesSql, static row => EntriesOf(row, 0), cancellationToken,
            ledger.Id.Value, ledger.Token, first.Value, Math.Min(last.Value, first.Value + BlockEntries - 1)).ConfigureAwait(false);
        return rows.Count > 0 ? rows : throw LedgerErrors.NoSuchLedger(ledger.Id);
    }

    /// <summary>The next ids in ascending order; none at the end.</summary>
    public Task<List<LedgerId>> ListAsync(long after, CancellationToken cancellationToken) => database.ReadAsync(
        $"select id from {database.Schema}.ledgers where id > $1 order by id limit {PageLedgers}",
        row => new LedgerId(row.GetInt64(0)), cancellationToken, after);

    public async Task<long> NextIdAsync(CancellationToken cancellationToken) =>
        (await database.ReadAsync($"select next from {database.Schema}.ledger_ids", row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false)).Single();

    public DaybookException Damaged(LedgerId ledger, EntryId entry, string how) =>
        new(ErrorCode.Corrupted, $"Entry {entry} of ledger {ledger} in {database} {how}. Restore the book from a backup.");

    private async ValueTask<IDisposable> WaitForTurnAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(database.Options.Timeout, database.Options.Time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await _reading.EnterAsync(ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw LedgerFailures.ReadsLate(database);
        }
    }

    /// <summary>Reads the columns <c>first</c>, <c>last</c>, <c>checksum</c> and <c>data</c>, which begin at an ordinal.</summary>
    internal static EntryRow? EntriesOf(NpgsqlDataReader row, int at) => row.IsDBNull(at) ? null : new EntryRow(
        new EntryId(row.GetInt64(at)), new EntryId(row.GetInt64(at + 1)), (uint)row.GetInt32(at + 2), row.GetFieldValue<byte[]>(at + 3));
}
