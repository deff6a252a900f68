using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>
/// Users' SQL may name the view of a declared version, which stops changing once other code has replaced it. That view then fails
/// while no process runs its version. A switch back to the version makes it a plain view again.
/// </summary>
internal static class ReplacedViews
{
    /// <summary>Call it in the transaction that shows a version.</summary>
    internal static async Task GuardAsync(NpgsqlConnection connection, SchemaName schema, ProjectionId shown, CancellationToken token)
    {
        if (shown.Version < ComputedProjections.LeastVersion)
            return;
        var builds = await BuildRow.ReadAsync(connection, schema, token, shown.Name).ConfigureAwait(false);
        foreach (var row in builds.Where(row => row is { IsCurrent: true, IsMade: true, Kind: not ProjectionKind.Raw }
            && row.Key.Projection != shown && row.Key.Projection.Version < ComputedProjections.LeastVersion
            && ComputedProjections.IsVersionOf(shown, row.Key.Projection)))
            await GuardAsync(connection, schema, row.Key, token).ConfigureAwait(false);
    }

    private static async Task GuardAsync(NpgsqlConnection connection, SchemaName schema, BuildKey build, CancellationToken token)
    {
        var (name, version) = build.Projection;
        var table = BuildKey.Qualified(schema, build.Table);
        if (await connection.ScalarAsync("select to_regclass($1)::text", token, table).ConfigureAwait(false) is null)
            return;
        await connection.LockAsync($"daybook codes {schema.Name}", token).ConfigureAwait(false);
        await connection.ExecuteAsync(
            $"""
            create or replace function {schema}.replaced(projection text) returns boolean language plpgsql as $$
            begin
                raise undefined_table using message = format(
                    'Changed code has replaced this version of projection %1$s. Select from the view projection_%1$s instead.', projection);
            end
            $$
            """,
            token).ConfigureAwait(false);
        var isRun = FormattableString.Invariant(
            $"select from {schema}.runs r where r.projection = '{name}' and r.version = {version} and {StoredVersions.IsRecent(schema)}");
        await BuildViews.ReplaceAsync(
            connection, BuildKey.Qualified(schema, build.LiveView),
            $"{table} where (select case when exists ({isRun}) then true else {schema}.replaced('{name}') end)",
            token).ConfigureAwait(false);
    }
}
