using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Transactions;
using Daybook.Outboxes;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Outbox;

/// <summary>The statements of the outbox. None keeps anything in its session, so they work through a pooler.</summary>
internal sealed class PostgresOutboxTable(NpgsqlDataSource source, string table) : IOutboxTable
{
    private static readonly string s_identity = TableIdentity.Query("$1");

    /// <summary>The connection strings that are known to lead to the table.</summary>
    private readonly ConcurrentDictionary<string, bool> _verified = new() { [source.ConnectionString] = true };

    // The server makes the key, because Npgsql reuses its transaction objects. The setting counts within the transaction.
    private readonly string _insert = $"""
        insert into {table} (key, content) values (
            lpad(to_hex((extract(epoch from now()) * 1000000)::bigint), 16, '0')
                || lpad(to_hex(pg_current_xact_id()::text::bigint), 16, '0') || '-'
                || lpad(set_config('daybook.queued', (concat('0', current_setting('daybook.queued', true))::int + 1)::text, true), 9, '0'),
            $1)
        returning key, pg_current_xact_id()::text
        """;

    public static string NameOf(string table, string? schema)
    {
        ArgumentException.ThrowIfNullOrEmpty(table);
        return string.IsNullOrEmpty(schema) ? Identifier.Quoted(table) : $"{Identifier.Quoted(schema)}.{Identifier.Quoted(table)}";
    }

    public async ValueTask<(string Key, string Transaction)> InsertAsync(
        NpgsqlTransaction transaction, string content, CancellationToken cancellationToken)
    {
        _ = transaction.IsolationLevel; // throws once the transaction has ended, when the insert would commit on its own
        var connection = transaction.Connection!;
        if (!_verified.ContainsKey(connection.ConnectionString))
            await VerifyAsync(connection, cancellationToken).ConfigureAwait(false);
        using var command = new NpgsqlCommand(_insert, connection, transaction) { Parameters = { new() { Value = content } } };
        var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
            return (reader.GetString(0), reader.GetString(1));
        }
    }

    public async ValueTask<bool> HasEndedAsync(string transaction, CancellationToken cancellationToken) =>
        await RunAsync("select pg_visible_in_snapshot($1::xid8, pg_current_snapshot())", [transaction], cancellationToken)
            .ConfigureAwait(false) is true;

    public async IAsyncEnumerable<OutboxRow> ReadAsync(
        string first, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        using var command = Command(connection, $"select key, content from {table} where key >= $1 order by key limit $2", [first, limit]);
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

    private static NpgsqlCommand Command(NpgsqlConnection connection, string sql, object[] values)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }

    /// <summary>Asks the server, because a pooler, an alias or a list of hosts can lead to the same table under other names.</summary>
    private async Task VerifyAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        using var outside = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        using var command = Command(connection, s_identity, [table]);
        var found = await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        if (!Equals(found, await RunAsync(s_identity, [table], cancellationToken).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The transaction is in the database '{connection.Database}' on '{connection.Host}', but the outbox is in another " +
                "server, database or schema. Open the connection from the data source of AddPostgresOutbox.");
        _verified[connection.ConnectionString] = true;
    }

    private async Task<object?> RunAsync(string sql, object[] values, CancellationToken cancellationToken)
    {
        var connection = await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = connection.ConfigureAwait(false);
        using var command = Command(connection, sql, values);
        return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
    }
}
