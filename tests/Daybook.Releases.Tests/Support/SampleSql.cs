using Microsoft.Data.Sqlite;

namespace Daybook.Releases.Tests.Support;

internal static class SampleSql
{
    /// <summary>Runs SQL on the read models of a sample, in SQLite or PostgreSQL.</summary>
    /// <returns>The first value of the result; null for none.</returns>
    public static async Task<object?> SqlAsync(this Sample sample, string sql)
    {
        if (sample.Postgres is { } postgres)
            return await PostgresDump.ExecuteAsync(postgres, sql);
        await using var connection = new SqliteConnection($"Data Source={Path.Combine(sample.BookFolder, "read-models.db")};Pooling=false");
        await connection.OpenAsync();
        await using var command = new SqliteCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}
