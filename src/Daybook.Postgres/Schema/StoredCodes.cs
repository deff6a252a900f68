using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>The <see cref="CodeEntry"/> list of a schema. Its table is not part of a migration, so earlier releases still open the
/// schema.</summary>
internal sealed class StoredCodes(PostgresDatabase database)
{
    private readonly SchemaName _schema = database.Schema;

    /// <inheritdoc cref="ICodedSink.ReadCodesAsync"/>
    internal async ValueTask<IReadOnlyList<CodeEntry>> ReadAsync(CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        return await database.InTransactionAsync(isDurable: false, connection => ReadAsync(connection, guard.Token), guard.Token)
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="ICodedSink.AddCodeAsync"/>
    internal async ValueTask AddAsync(Func<IReadOnlyList<CodeEntry>, CodeEntry?> next, CancellationToken token) =>
        await database.InTransactionAsync(
            isDurable: true,
            async connection =>
            {
                await connection.LockAsync($"daybook codes {_schema.Name}", token).ConfigureAwait(false);
                var entries = await ReadAsync(connection, token).ConfigureAwait(false);
                if (next(entries) is not { } entry)
                    return false;
                if (entries.Count == 0)
                    await CreateAsync(connection, token).ConfigureAwait(false);
                await connection.ExecuteAsync(
                    $"insert into {_schema}.codes (projection, declared, code, version) values ($1, $2, $3, $4) " +
                    "on conflict (projection, declared, code, version) do update set added_at = default",
                    token, entry.Name, entry.Declared, (long)entry.Code, entry.Version).ConfigureAwait(false);
                return true;
            },
            token).ConfigureAwait(false);

    private async Task CreateAsync(NpgsqlConnection connection, CancellationToken token) => await connection.ExecuteAsync(
        $"""
        create table if not exists {_schema}.codes (
            projection text collate "C" not null, declared integer not null, code bigint not null, version integer not null,
            added_at timestamptz not null default clock_timestamp(), primary key (projection, declared, code, version)
        )
        """,
        token).ConfigureAwait(false);

    private async Task<List<CodeEntry>> ReadAsync(NpgsqlConnection connection, CancellationToken token) =>
        await connection.ScalarAsync("select to_regclass($1)::text", token, $"{_schema}.codes").ConfigureAwait(false) is null
            ? []
            : await connection.QueryAsync(
                $"select projection, declared, code, version from {_schema}.codes order by added_at",
                row => new CodeEntry(row.GetString(0), row.GetInt32(1), (uint)row.GetInt64(2), row.GetInt32(3)), token)
                .ConfigureAwait(false);
}
