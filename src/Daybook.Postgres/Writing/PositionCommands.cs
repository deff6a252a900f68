using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Writing;

/// <summary>
/// The statements on the position of one build of an atomic projection. The first such projection creates the table. It is not part of a
/// migration, so earlier releases still open the schema; the foreign key deletes a row when any release drops its build.
/// </summary>
internal sealed class PositionCommands(BuildKey build, SchemaName schema)
{
    private const string Row = "projection = $1 and version = $2 and build = $3";

    private readonly string _read = $"select position from {schema}.positions where {Row}";
    private readonly string _write = $"update {schema}.positions set position = $4 where {Row}";

    /// <summary>Gives a new build its empty position. The build must be recorded.</summary>
    internal async Task EnsureAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (await connection.ScalarAsync("select to_regclass($1)::text", cancellationToken, $"{schema}.positions")
            .ConfigureAwait(false) is null)
        {
            await connection.LockAsync($"daybook positions {schema.Name}", cancellationToken).ConfigureAwait(false);
            await connection.ExecuteAsync(
                $"""
                create table if not exists {schema}.positions (
                    projection text collate "C" not null, version integer not null, build integer not null, position text not null,
                    primary key (projection, version, build),
                    foreign key (projection, version, build) references {schema}.builds on delete cascade
                ) with (fillfactor = 50)
                """,
                cancellationToken).ConfigureAwait(false);
        }
        await connection.ExecuteAsync(Of($"insert into {schema}.positions values ($1, $2, $3, '') on conflict do nothing"),
            cancellationToken).ConfigureAwait(false);
    }

    internal async Task<string> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var batch = new NpgsqlBatch(connection) { BatchCommands = { Read() } };
        return await batch.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) as string ?? "";
    }

    internal NpgsqlBatchCommand Read() => Of(_read);

    internal NpgsqlBatchCommand Write(string position)
    {
        var command = Of(_write);
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = position });
        return command;
    }

    private NpgsqlBatchCommand Of(string sql) => new(sql)
    {
        Parameters =
        {
            new NpgsqlParameter<string> { TypedValue = build.Projection.Name },
            new NpgsqlParameter<int> { TypedValue = build.Projection.Version },
            new NpgsqlParameter<int> { TypedValue = build.Number },
        },
    };
}
