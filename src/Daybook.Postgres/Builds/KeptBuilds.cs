using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>Lists the builds of a schema for a removal, and drops those that it does not refold.</summary>
internal sealed class KeptBuilds(NpgsqlConnection connection, SchemaName schema)
{
    internal async Task<IReadOnlyList<KeptBuild>> ListAsync(CancellationToken token)
    {
        var rows = await BuildRow.ReadAsync(connection, schema, token).ConfigureAwait(false);
        var running = await RunningAsync(token).ConfigureAwait(false);
        var errors = await ErrorsAsync(token).ConfigureAwait(false);
        var kept = new List<KeptBuild>();
        foreach (var row in rows)
        {
            var (projection, number, _) = row.Key;
            var hasOthers = rows.Exists(other => other != row && other.Key.Projection.Name == projection.Name);
            kept.Add(!hasOthers ? new(projection, number, UseOf(row, rows)) : new(projection, number, UseOf(row, rows))
            {
                LastRemoval = await new ProgressCommands(row.Key, schema).LastRemovalAsync(connection, token).ConfigureAwait(false),
                MayBeRunning = running.Contains(projection),
                Error = errors[new BuildKey(projection, number)].FirstOrDefault(),
                OwnTables = row.Kind == ProjectionKind.Raw ? await LeftTablesAsync(row, rows, token).ConfigureAwait(false) : null,
            });
        }
        return kept;
    }

    /// <summary>The current build of a version goes together with all others. The wait for locks is short, because readers queue behind it.
    /// </summary>
    internal async Task<bool> DropAsync(KeptBuild build, CancellationToken token)
    {
        await connection.ExecuteAsync("set local lock_timeout = '1s'", token).ConfigureAwait(false);
        await connection.LockAsync(ProjectionVersions.LockOf(schema, build.Projection.Name), token).ConfigureAwait(false);
        var all = await BuildRow.ReadAsync(connection, schema, token, build.Projection.Name).ConfigureAwait(false);
        var ofVersion = all.FindAll(row => row.Key.Projection == build.Projection);
        if (ofVersion.Find(row => row.Key.Number == build.Number) is not { } found)
            return false;
        var dropped = found.IsCurrent ? ofVersion : [found];
        if (dropped.Exists(row => UseOf(row, all) == BuildUse.Shown)
            || (found.IsCurrent && (await RunningAsync(token).ConfigureAwait(false)).Contains(build.Projection)))
            return false;
        foreach (var row in dropped)
            await new BuildChanges(schema).DropAsync(connection, row, whole: found.IsCurrent, token).ConfigureAwait(false);
        return true;
    }

    private static BuildUse UseOf(BuildRow row, List<BuildRow> all) =>
        row.Shown > 0 && !all.Exists(other => other.Key.Projection.Name == row.Key.Projection.Name && other.Shown > row.Shown)
            ? BuildUse.Shown
            : row is { State: BuildState.Filling, SwitchesAlone: true } ? BuildUse.Filling : BuildUse.Unused;

    /// <summary>A version that was just created has not reported yet.</summary>
    private Task<List<ProjectionId>> RunningAsync(CancellationToken token) => connection.QueryAsync(
        $"""
        select projection, version from {schema}.runs r where {StoredVersions.IsRecent(schema)}
        union select projection, version from {schema}.builds where build = 1 and shown = 0 and created_at > now() - interval '6 seconds'
        """,
        row => new ProjectionId(row.GetString(0), row.GetInt32(1)), token);

    private async Task<ILookup<BuildKey, string>> ErrorsAsync(CancellationToken token) => (await connection.QueryAsync(
        $"""
        select projection, version, build, format('Its build %s is parked: %s', build, error) from {schema}.runs r
        where state = 'Parked' and {StoredVersions.IsRecent(schema)} and not {BuildRebuild.IsAtSkippedEvent(schema)} order by partition
        """,
        row => (Build: new BuildKey(new(row.GetString(0), row.GetInt32(1)), row.GetInt32(2)), Error: row.GetString(3)), token)
        .ConfigureAwait(false)).ToLookup(each => each.Build, each => each.Error);

    /// <summary>The version that is shown may have created a table of the same name again.</summary>
    private async Task<List<string>> LeftTablesAsync(BuildRow row, List<BuildRow> all, CancellationToken token)
    {
        var tables = new RawTables(schema);
        var shown = all.Where(other => other.Key.Projection.Name == row.Key.Projection.Name).MaxBy(other => other.Shown)!;
        var inUse = shown == row ? [] : await tables.ReadAsync(connection, shown.Key.Projection, token).ConfigureAwait(false);
        var left = new List<string>();
        foreach (var (name, _) in (await tables.ReadAsync(connection, row.Key.Projection, token).ConfigureAwait(false)).Except(inUse))
        {
            if (await connection.ScalarAsync("select to_regclass($1)::text", token, name).ConfigureAwait(false) is string
                && await connection.ScalarAsync($"select exists (select from {name})", token).ConfigureAwait(false) is true)
                left.Add(name);
        }
        return left;
    }
}
