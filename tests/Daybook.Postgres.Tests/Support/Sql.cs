using Npgsql;

namespace Daybook.Postgres.Tests.Support;

/// <summary>What any client of the server sees and does, beside the sink.</summary>
internal static class Sql
{
    /// <summary>A connection for many questions: a new one costs the server far more than a question does.</summary>
    internal static async Task<NpgsqlConnection> ConnectAsync(string connectionString)
    {
        var connection = new NpgsqlConnection(connectionString + ";Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    internal static async Task ExecuteAsync(string connectionString, string sql)
    {
        await using var connection = await ConnectAsync(connectionString);
        if (AppContext.TryGetSwitch("Npgsql.EnableSqlRewriting", out var isOn) && !isOn && sql.Contains(';', StringComparison.Ordinal))
            sql = $"do $test$ begin execute $script${sql}$script$; end $test$";
        await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 600 }; // some fill a million rows
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>The rows, columns joined by <c>|</c> and rows by a space.</summary>
    internal static async Task<string> QueryAsync(string connectionString, string sql)
    {
        await using var connection = await ConnectAsync(connectionString);
        return await connection.QueryAsync(sql);
    }

    /// <inheritdoc cref="QueryAsync(string, string)"/>
    internal static async Task<string> QueryAsync(this NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string>();
        while (await reader.ReadAsync())
            rows.Add(string.Join('|',
                Enumerable.Range(0, reader.FieldCount).Select(i => reader.IsDBNull(i) ? "null" : reader.GetValue(i).ToString())));
        return string.Join(' ', rows);
    }
}
