using Daybook.Ledgers;
using Daybook.Postgres.Store;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Ledgers;

/// <summary>Reads single entries. Those that are wanted at the same time share a statement, whichever ledgers they are in.</summary>
internal sealed class EntryReads
{
    private const int StatementEntries = 512;

    /// <summary>A statement returns no further row once it has this much.</summary>
    private static readonly int s_statementBytes = HeapLimit.Fraction(512, 512 * 1024, 8 * 1024 * 1024);

    /// <summary>Few, so that reads share statements under load, but enough that one slow statement does not stall the others.</summary>
    private const int ConcurrentStatements = 4;

    private readonly StoreDatabase _database;
    private readonly CallBatcher<Wanted, EntryRow?> _batcher;

    public EntryReads(StoreDatabase database)
    {
        _database = database;
        _batcher = new(database.Options.Scheduler, StatementEntries, ConcurrentStatements, RunAsync);
        Sql = $"""
            select found, first, last, checksum, case when is_new then data end
            from (
                select *, sum(case when is_new then size else 0 end) over (order by n) - size as before
                from (
                    select w.n, l.found, e.first, e.last, e.checksum, e.data, coalesce(octet_length(e.data), 0) as size,
                        (w.ledger, e.last) is distinct from (lag(w.ledger) over (order by w.n), lag(e.last) over (order by w.n)) as is_new
                    from unnest($1, $2, $3) with ordinality w(ledger, token, entry, n)
                    left join lateral (
                        select true as found from {database.Schema}.ledgers where id = w.ledger and token = w.token limit 1) l on true
                    left join lateral (
                        select first, last, checksum, data from {database.Schema}.entries
                        where ledger = w.ledger and last >= w.entry order by last limit 1) e on true
                ) wanted
            ) sized
            where before < {s_statementBytes} order by n
            """;
    }

    /// <summary>Parameters: arrays of ledgers, their tokens, and entries. It returns a row for each of the first entries, in their order.
    /// The data is null if it is that of the row before.</summary>
    internal string Sql { get; }

    /// <summary>The first row that ends at or after an entry; null if there is none.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>, or the statement failed.</exception>
    public Task<EntryRow?> ReadAsync(LedgerState ledger, EntryId entry, CancellationToken cancellationToken) =>
        _batcher.CallAsync(new Wanted(ledger, entry, _database.Options.Time.GetTimestamp()), cancellationToken);

    private async Task RunAsync(List<BatchedCall<Wanted, EntryRow?>> batch, CancellationToken cancellationToken)
    {
        foreach (var call in batch)
        {
            if (_database.Options.Time.GetElapsedTime(call.Request.Since) >= _database.Options.Timeout)
                call.Fail(LedgerFailures.ReadsLate(_database));
        }
        var ordered = batch.OrderBy(call => (call.Request.Ledger.Id.Value, call.Request.Entry.Value)).ToList();
        while (ordered.FindAll(call => !call.IsSettled) is { Count: > 0 } calls)
            await ReadFirstAsync(calls, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Settles as many calls as fit into one statement, and at least one.</summary>
    private async Task ReadFirstAsync(List<BatchedCall<Wanted, EntryRow?>> calls, CancellationToken cancellationToken)
    {
        var rows = await _database.ReadAsync(Sql, RowOf, cancellationToken,
            calls.Select(call => call.Request.Ledger.Id.Value).ToArray(), calls.Select(call => call.Request.Ledger.Token).ToArray(),
            calls.Select(call => call.Request.Entry.Value).ToArray()).ConfigureAwait(false);
        EntryRow? row = null;
        foreach (var (call, read) in calls.Zip(rows))
        {
            row = read.IsRepeated ? row : read.Row;
            if (read.HasLedger)
                call.TrySetResult(row);
            else
                call.Fail(LedgerErrors.NoSuchLedger(call.Request.Ledger.Id));
        }
    }

    private static (bool HasLedger, bool IsRepeated, EntryRow? Row) RowOf(NpgsqlDataReader row)
    {
        var isRepeated = !row.IsDBNull(1) && row.IsDBNull(4);
        return (!row.IsDBNull(0), isRepeated, isRepeated ? null : LedgerQueries.EntriesOf(row, 1));
    }

    private readonly record struct Wanted(LedgerState Ledger, EntryId Entry, long Since);
}
