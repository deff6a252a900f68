using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Diagnostics;
using Daybook.Outboxes;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Daybook.Postgres.Outbox;

/// <summary>The statements of the outbox. None keeps anything in its session, so they work through a pooler.</summary>
internal sealed class PostgresOutboxTable(NpgsqlDataSource source, string table, IStorageBuilder book) : IOutboxTable
{
    // The server makes the key, because Npgsql reuses its transaction objects. A setting holds the transaction's previous key.
    // A row's place is the server's time, or follows the last row if that clock was set back. Serializable transactions do not look for
    // that row, since they would all conflict.
    private readonly string _insert = $$"""
        insert into {{table}} (key, content)
        select set_config('daybook.key', case
            when previous = '' then place || lpad(to_hex(pg_current_xact_id()::text::bigint), 16, '0') || '-000000001'
            else concat(case when $2 or length(previous) > 42 then place || '.' end,
                left(right(previous, 42), 33), lpad((right(previous, 9)::int + 1)::text, 9, '0')) end, true), $1
        from (
            select previous, lpad(to_hex(('x' || left(greatest(clock, previous, (
                select key from {{table}}
                where key > clock and key < '001' and current_setting('transaction_isolation') <> 'serializable'
                order by key desc limit 1)), 16))::bit(64)::bigint + 1), 16, '0') as place
            from (select concat(current_setting('daybook.key', true)) as previous,
                lpad(to_hex((extract(epoch from clock_timestamp()) * 1000000)::bigint), 16, '0') as clock) given
            offset 0) placed
        where $3 in ('', ({{TableIdentity.Query("$4")}}))
        returning key, pg_current_xact_id()::text
        """;

    private readonly ConcurrentDictionary<string, bool> _verified = new();
    private volatile string? _identity;

    private ApplicationSource Connections { get; } = new(source);

    private ILogger Logger => (field ??= book.Logging?.CreateSafeLogger("Daybook.Postgres.Store")) ?? NullLogger.Instance;

    public static string NameOf(string table, string? schema)
    {
        ArgumentException.ThrowIfNullOrEmpty(table);
        return string.IsNullOrEmpty(schema) ? Identifier.Quoted(table) : $"{Identifier.Quoted(schema)}.{Identifier.Quoted(table)}";
    }

    /// <summary>The insert checks that its table is the relay's, which a pooler or an alias may reach under other names. A process without
    /// an open book trusts the data source's connection string, rather than wait for a second connection.</summary>
    public async ValueTask<(string Key, string Transaction)> InsertAsync(
        NpgsqlTransaction transaction, string content, bool allowsPrefix, CancellationToken cancellationToken)
    {
        _ = transaction.IsolationLevel; // throws once the transaction has ended, when the insert would commit on its own
        var connection = transaction.Connection!;
        if (connection.ConnectionString != source.ConnectionString && !_verified.ContainsKey(connection.ConnectionString))
            await VerifyAsync(connection, cancellationToken).ConfigureAwait(false);
        if (await TryAsync(_identity ?? "").ConfigureAwait(false) is [var row])
            return row;
        return await TryAsync(await IdentifyAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false) is [var verified]
            ? verified
            : throw OtherTable(connection);

        Task<List<(string, string)>> TryAsync(string identity) => connection.QueryAsync(
            _insert, reader => (reader.GetString(0), reader.GetString(1)), cancellationToken, content, allowsPrefix, identity, table);
    }

    /// <returns>Null while the transaction is open.</returns>
    public async ValueTask<bool?> HasRolledBackAsync(string transaction, CancellationToken cancellationToken) => (bool?)await RunAsync(
        "select (pg_xact_status($1::xid8) = 'aborted') is true where pg_visible_in_snapshot($1::xid8, pg_current_snapshot())",
        [transaction], cancellationToken).ConfigureAwait(false);

    public Task ReserveAsync(CancellationToken cancellationToken) =>
        _identity is null ? IdentifyAsync(cancellationToken) : Task.CompletedTask;

    public Task ReleaseAsync() => Connections.DisposeAsync().AsTask();

    public async Task<long> CountAsync(CancellationToken cancellationToken) =>
        (long)(await RunAsync($"select count(*) from {table}", [], cancellationToken).ConfigureAwait(false))!;

    public async IAsyncEnumerable<OutboxRow> ReadAsync(
        string first, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        using var command = connection.Command($"select key, content from {table} where key >= $1 order by key limit $2", first, limit);
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using var reading = reader.ConfigureAwait(false);
        while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            yield return new(reader.GetString(0), reader.GetString(1));
    }

    public async Task<bool> ContainsAsync(string key, CancellationToken cancellationToken) =>
        await RunAsync($"select true from {table} where key = $1", [key], cancellationToken).ConfigureAwait(false) is true;

    public Task UpdateAsync(OutboxRow row, CancellationToken cancellationToken) =>
        RunAsync($"update {table} set content = $2 where key = $1", [row.Key, row.Content], cancellationToken);

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken) =>
        RunAsync($"delete from {table} where key = any($1)", [keys.ToArray()], cancellationToken);

    private static DaybookException OtherTable(NpgsqlConnection connection) => new(ErrorCode.InvalidArgument,
        $"The transaction is in the database '{connection.Database}' on '{connection.Host}', but the outbox is in another " +
        "server, database or schema. Open the connection from the data source of AddPostgresOutbox.");

    private ValueTask<NpgsqlConnection> ConnectAsync(CancellationToken cancellationToken) =>
        Connections.ConnectAsync(isAwaited: true, Logger, cancellationToken);

    /// <summary>Checks a new connection string first, because an insert into a missing table would abort the transaction.</summary>
    private async Task VerifyAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var found = (string?)await connection.ScalarAsync(TableIdentity.Query("$1"), cancellationToken, table).ConfigureAwait(false);
        if (found != _identity && found != await IdentifyAsync(cancellationToken).ConfigureAwait(false))
            throw OtherTable(connection);
        _verified[connection.ConnectionString] = true;
    }

    /// <summary>The identity changes when the server restarts or the table is created again.</summary>
    private async Task<string> IdentifyAsync(CancellationToken cancellationToken) =>
        _identity = (string)(await RunAsync(TableIdentity.Query("$1"), [table], cancellationToken).ConfigureAwait(false))!;

    private async Task<object?> RunAsync(string sql, object[] values, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        using var command = connection.Command(sql, values);
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }
}
