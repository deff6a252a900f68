using Daybook.Postgres.Pooling;

namespace Daybook.Postgres.Schema;

/// <summary>
/// What silos compare about their read models. The mark is a finished row among the operators' orders: every release ignores those, so it
/// needs no migration.
/// </summary>
internal static class SinkIdentity
{
    /// <summary>The server names the database, because a pooler may have several names for it.</summary>
    internal static async ValueTask<string> NameAsync(PostgresDatabase database, CancellationToken cancellationToken) =>
        $"{await RunAsync(database, "select current_database()::text", cancellationToken).ConfigureAwait(false)}.{database.Schema.Name}";

    internal static async ValueTask WriteMarkAsync(PostgresDatabase database, Guid mark, CancellationToken cancellationToken) =>
        await RunAsync(database, $"""
            with replaced as (delete from {database.Schema}.orders where verb = 'mark')
            insert into {database.Schema}.orders (verb, projection, version, build, partition, done_at) values ('mark', $1, 0, 0, 0, now())
            """, cancellationToken, mark.ToString()).ConfigureAwait(false);

    internal static async ValueTask<Guid?> ReadMarkAsync(PostgresDatabase database, CancellationToken cancellationToken)
    {
        var sql = $"select projection from {database.Schema}.orders where verb = 'mark' order by number desc limit 1";
        return Guid.TryParse(await RunAsync(database, sql, cancellationToken).ConfigureAwait(false) as string, out var mark) ? mark : null;
    }

    private static async Task<object?> RunAsync(
        PostgresDatabase database, string sql, CancellationToken cancellationToken, params object[] parameters)
    {
        using var guard = new GuardedToken(cancellationToken);
        await using var connection = await database.OpenAsync(guard.Token, ConnectionUse.Store).ConfigureAwait(false);
        return await connection.ScalarAsync(sql, guard.Token, parameters).ConfigureAwait(false);
    }
}
