using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Repair;

/// <summary>The relations that a build should have, and those that it lacks.</summary>
/// <param name="Build">The build.</param>
/// <param name="Tables">What holds its rows.</param>
/// <param name="Views">What its readers select from.</param>
internal sealed record BuildDamage(BuildRow Build, string[] Tables, string[] Views)
{
    internal string[] Missing { get; private init; } = [];

    /// <summary>Whether all of its tables are gone.</summary>
    internal bool IsLost => Tables.Length > 0 && Array.TrueForAll(Tables, Missing.Contains);

    /// <summary>Whether its rows are there, but readers cannot see them.</summary>
    internal bool LacksViews => Build.IsMade && !IsLost && Array.Exists(Views, Missing.Contains);

    /// <param name="connection">The connection.</param>
    /// <param name="schema">The schema.</param>
    /// <param name="all">All builds of the projections in question.</param>
    /// <param name="chosen">Selects those to examine.</param>
    /// <param name="token">Cancels the operation.</param>
    internal static async Task<List<BuildDamage>> FindAsync(
        NpgsqlConnection connection, SchemaName schema, List<BuildRow> all, Func<BuildRow, bool> chosen, CancellationToken token)
    {
        var (builds, present) = (new List<BuildDamage>(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var row in all.Where(row => row.State != BuildState.Shadow && chosen(row)))
        {
            if (row.Kind != ProjectionKind.Raw)
            {
                var views = await ViewsAsync(connection, schema, all, row, token).ConfigureAwait(false);
                builds.Add(new(row, row.IsMade ? [BuildKey.Qualified(schema, row.Key.Table)] : [], views));
                continue;
            }
            var tables = await new RawTables(schema).ReadAsync(connection, row.Key.Projection, token).ConfigureAwait(false);
            builds.Add(new(row, [.. tables.Select(table => table.Name)], []));
            present.UnionWith(tables.Where(table => table.Exists).Select(table => table.Name));
        }
        string[] names = [.. builds.SelectMany(build => build.Tables.Concat(build.Views)).Except(present)];
        var missing = names.Length == 0 ? [] : await connection.QueryAsync(
            "select name from unnest($1) name where to_regclass(name) is null", row => row.GetString(0), token, (object)names)
            .ConfigureAwait(false);
        return builds.ConvertAll(build => build with { Missing = [.. build.Tables.Concat(build.Views).Intersect(missing)] });
    }

    internal static bool IsShown(List<BuildRow> all, BuildRow row) =>
        row.Shown > 0 && !all.Exists(other => other.Key.Projection.Name == row.Key.Projection.Name && other.Shown > row.Shown);

    private static async Task<string[]> ViewsAsync(
        NpgsqlConnection connection, SchemaName schema, List<BuildRow> all, BuildRow row, CancellationToken token)
    {
        if (!row.IsCurrent)
            return [];
        var schemas = row.Key.SchemasIn(schema);
        var ofTables = row.Kind != ProjectionKind.Schema ? [] : await connection.QueryAsync(
            "select $2 || '.' || quote_ident(tablename) from pg_tables where schemaname = $1", view => view.GetString(0), token,
            schemas.Build, schemas.Shown).ConfigureAwait(false);
        string[] own = IsShown(all, row) ? [row.Key.LiveView, row.Key.ShownView] : [row.Key.LiveView];
        return [.. own.Select(view => BuildKey.Qualified(schema, view)), .. ofTables];
    }
}
