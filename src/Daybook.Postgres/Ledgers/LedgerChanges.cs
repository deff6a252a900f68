using Daybook.Ledgers;
using Daybook.Postgres.Store;

namespace Daybook.Postgres.Ledgers;

/// <summary>The statements that create, close and delete ledgers. Each is durable when it returns.</summary>
internal sealed class LedgerChanges(StoreDatabase database)
{
    private const string Returning = $"returning {LedgerQueries.Columns}";

    private readonly string _ledgers = $"{database.Schema}.ledgers";
    private readonly string _ids = $"{database.Schema}.ledger_ids";
    private readonly string _deleted = $"{database.Schema}.deleted_ledgers";

    public async Task<LedgerRow> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        await InsertAsync($"update {_ids} set next = next + 1 returning next - 1", metadata, [], cancellationToken).ConfigureAwait(false)
        ?? throw new DaybookException(ErrorCode.Corrupted, $"The next id in the table {_ids} of {database} is missing or already in use.");

    public async Task<LedgerRow> CreateAtAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        await InsertAsync($"update {_ids} set next = $3 + 1 where next <= $3 returning $3", metadata, [ledger.Value], cancellationToken)
            .ConfigureAwait(false) ?? throw LedgerErrors.IdTaken(ledger);

    public async Task<LedgerRow> CreateBeyondAsync(LedgerId ledger, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
        await InsertAsync($"select $3 where not exists (select from {_deleted} where id = $3)", metadata, [ledger.Value], cancellationToken)
            .ConfigureAwait(false) ?? throw LedgerErrors.IdTaken(ledger);

    /// <returns>Whether the counter had not reached the id yet.</returns>
    public async Task<bool> PassAsync(LedgerId ledger, CancellationToken cancellationToken) => (await database.WriteAsync(
        $"update {_ids} set next = $1 + 1 where next <= $1 returning true", _ => true, cancellationToken, ledger.Value)
        .ConfigureAwait(false)).Count > 0;

    /// <summary>Closes a ledger, which fences it. The row lock makes this wait for an append in progress. A ledger that is closed already
    /// is updated too, because only a write waits for the synchronous standby.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="token">The token that it must have; null for any.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if it does not exist.</returns>
    public Task<LedgerRow?> CloseAsync(LedgerId ledger, Guid? token, CancellationToken cancellationToken) => WithRetryAsync(
        () => WriteAsync($"update {_ledgers} set closed = true where id = $1 and token = coalesce($2::uuid, token) {Returning}",
            [ledger.Value, (object?)token ?? DBNull.Value], cancellationToken));

    /// <summary>Deletes a ledger, and leaves its entries to <see cref="LedgerPurge"/>.</summary>
    public Task DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) => WithRetryAsync(
        () => WriteAsync($"with d as (delete from {_ledgers} where id = $1 returning id) insert into {_deleted} (id) select id from d",
            [ledger.Value], cancellationToken));

    /// <summary>A connection may have broken long ago, while it was idle. That alone should not cost a partition its owner.</summary>
    private static async Task<LedgerRow?> WithRetryAsync(Func<Task<LedgerRow?>> write, Func<Task<LedgerRow?>>? retry = null)
    {
        try
        {
            return await write().ConfigureAwait(false);
        }
        catch (InDoubtException first) when (StoreErrors.IsBrokenConnection(first))
        {
            try
            {
                return await (retry ?? write)().ConfigureAwait(false);
            }
            catch (DaybookException second) when (second is not InDoubtException)
            {
                throw new InDoubtException(second.Code, $"{second.Message} An earlier attempt may have been committed.", second);
            }
        }
    }

    private Task<LedgerRow?> InsertAsync(string idQuery, ReadOnlyMemory<byte> metadata, object[] ids, CancellationToken cancellationToken)
    {
        var token = database.Options.Scheduler.NewId();
        Task<LedgerRow?> Insert() => WriteAsync(
            $"""
            with given(id) as ({idQuery})
            insert into {_ledgers} (id, token, metadata) select id, $1, $2 from given on conflict do nothing {Returning}
            """,
            [token, metadata.ToArray(), .. ids], cancellationToken);
        return WithRetryAsync(Insert, async () =>
            await WriteAsync($"update {_ledgers} set last = last where token = $1 {Returning}", [token], cancellationToken)
                .ConfigureAwait(false) ?? await Insert().ConfigureAwait(false));
    }

    private async Task<LedgerRow?> WriteAsync(string sql, object[] parameters, CancellationToken cancellationToken) =>
        (await database.WriteAsync(sql, LedgerQueries.RowOf, cancellationToken, parameters).ConfigureAwait(false)).SingleOrDefault();
}
