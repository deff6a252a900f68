using Daybook.Postgres.Watching;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>Short commands for set-up; hot paths have dedicated commands.</summary>
internal static class Commands
{
    /// <summary>An argument of <c>unnest</c>, with one value of each row.</summary>
    internal static NpgsqlParameter<T[]> Column<TRow, T>(this TRow[] rows, Converter<TRow, T> value) =>
        new() { TypedValue = Array.ConvertAll(rows, value) };

    internal static async Task<int> ExecuteAsync(this NpgsqlConnection connection, string sql, CancellationToken cancellationToken,
        params object[] parameters)
    {
        var command = connection.Command(sql, parameters);
        await using (command.ConfigureAwait(false))
            return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The first column of the first row; null when there is no row or it is null.</summary>
    internal static async Task<object?> ScalarAsync(this NpgsqlConnection connection, string sql, CancellationToken cancellationToken,
        params object[] parameters)
    {
        var command = connection.Command(sql, parameters);
        await using (command.ConfigureAwait(false))
        {
            var value = await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
            return value is DBNull ? null : value;
        }
    }

    /// <summary>All rows of a query, each converted by <paramref name="read"/>.</summary>
    internal static async Task<List<T>> QueryAsync<T>(this NpgsqlConnection connection, string sql, Func<NpgsqlDataReader, T> read,
        CancellationToken cancellationToken, params object[] parameters)
    {
        await using var command = connection.Command(sql, parameters);
        await using var row = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        var rows = new List<T>();
        while (await row.ReadAsync(cancellationToken).ConfigureAwait(false))
            rows.Add(read(row));
        return rows;
    }

    /// <summary>Takes an advisory lock until the end of the transaction; its key is a hash of the name.</summary>
    /// <remarks>Schemas change under such locks. Their owner may be new, or may have changed since the process started.</remarks>
    internal static Task LockAsync(this NpgsqlConnection connection, string name, CancellationToken cancellationToken)
    {
        connection.ExpectObjects();
        return connection.ExecuteAsync("select pg_advisory_xact_lock(hashtextextended($1, 0))", cancellationToken, name);
    }

    internal static NpgsqlCommand Command(this NpgsqlConnection connection, string sql, params object[] parameters)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (var parameter in parameters)
            command.Parameters.Add(new NpgsqlParameter { Value = parameter });
        return command;
    }

    internal static async Task<int> ExecuteAsync(this NpgsqlConnection connection, NpgsqlBatchCommand command,
        CancellationToken cancellationToken)
    {
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { command } };
        return await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }
}
