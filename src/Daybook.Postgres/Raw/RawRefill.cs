using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>Refills the tables that a raw projection has created. Deleting their rows keeps grants, indexes and views.</summary>
internal sealed class RawRefill(PostgresDatabase database, BuildKey build, IRelationalProjection code) : Refill
{
    private readonly RawTables _tables = new(database.Schema);

    internal override ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken) =>
        database.InTransactionAsync(isDurable: false, connection => FindObstacleAsync(connection, cancellationToken), cancellationToken);

    public override async ValueTask RunAsync(
        Func<ReadModelProgress, Func<ProjectionBatch, ValueTask>, ValueTask> replay, CancellationToken cancellationToken) =>
        await database.InTransactionAsync(
            isDurable: true, connection => RefillAsync(connection, replay, cancellationToken), cancellationToken, build.Projection.Name)
            .ConfigureAwait(false);

    private async Task<string?> FindObstacleAsync(NpgsqlConnection connection, CancellationToken token)
    {
        if (await TablesAsync(connection, token).ConfigureAwait(false) is not [_, ..] tables)
            return UnknownTables;
        if (await _tables.FindSharedAsync(connection, build.Projection, token).ConfigureAwait(false) is { } shared)
            return SharedTable(shared);
        try
        {
            await FirstRowsAsync(connection, tables, token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (PostgresErrors.Within(e) is PostgresException refused && !TransientErrors.IsOutage(refused))
        {
            await connection.ExecuteAsync("rollback to savepoint trial", token).ConfigureAwait(false);
            return $"its tables cannot be created again ({refused.MessageText})";
        }
    }

    /// <summary>Batches write rows before they lock their checkpoint, so the tables are locked first.</summary>
    private async Task<bool> RefillAsync(
        NpgsqlConnection connection, Func<ReadModelProgress, Func<ProjectionBatch, ValueTask>, ValueTask> replay, CancellationToken token)
    {
        var tables = await TablesAsync(connection, token).ConfigureAwait(false);
        var first = await FirstRowsAsync(connection, tables, token).ConfigureAwait(false);
        await connection.ExecuteAsync($"lock table {string.Join(", ", tables)} in exclusive mode", token).ConfigureAwait(false);
        var progress = await new ProgressCommands(build, database.Schema).HoldAsync(connection, token).ConfigureAwait(false);
        var before = await RawSetup.WrittenAsync(connection, tables, token).ConfigureAwait(false);
        await connection.ExecuteAsync(Together(tables.Select(table => $"delete from {table}")), token).ConfigureAwait(false);
        if (first.Count > 0)
        {
            var inserts = first.Select((rows, i) => $"insert into {rows.Table} overriding system value " +
                $"select * from json_populate_recordset(null::{rows.Table}, ${i + 1}::json)");
            await connection.ExecuteAsync(Together(inserts), token, [.. first.Select(rows => rows.Json)]).ConfigureAwait(false);
        }
        await replay(progress, ApplyAsync).ConfigureAwait(false);
        var others = (await RawSetup.WrittenAsync(connection, tables, token).ConfigureAwait(false)).Except(before).ToList();
        return others.Count == 0 ? true : throw OtherTables(others);

        async ValueTask ApplyAsync(ProjectionBatch batch)
        {
            foreach (var part in batch.Parts())
                await code.ApplyAsync(connection, part, token).ConfigureAwait(false);
        }
    }

    /// <summary>In one statement, rows may refer to each other.</summary>
    private static string Together(IEnumerable<string> statements) =>
        $"with {string.Join(", ", statements.Select((statement, i) => $"s{i} as ({statement})"))} select";

    private async Task<string[]> TablesAsync(NpgsqlConnection connection, CancellationToken token) =>
        [.. (await _tables.ReadAsync(connection, build.Projection, token).ConfigureAwait(false)).Select(table => table.Name)];

    /// <summary>Finds the rows that the tables begin with, by creating them again and rolling that back.</summary>
    private async Task<List<(string Table, string Json)>> FirstRowsAsync(
        NpgsqlConnection connection, string[] tables, CancellationToken token)
    {
        await connection.ExecuteAsync("savepoint trial", token).ConfigureAwait(false);
        await connection.ExecuteAsync("set local lock_timeout = '1s'", token).ConfigureAwait(false);
        await connection.ExecuteAsync($"drop table {string.Join(", ", tables)} cascade", token).ConfigureAwait(false);
        await code.CreateAsync(connection, token).ConfigureAwait(false);
        var first = new List<(string, string)>();
        foreach (var table in tables)
        {
            if (await connection.ScalarAsync($"select json_agg(t.*)::text from {table} t", token).ConfigureAwait(false) is string rows)
                first.Add((table, rows));
        }
        await connection.ExecuteAsync("rollback to savepoint trial", token).ConfigureAwait(false);
        return first;
    }
}
