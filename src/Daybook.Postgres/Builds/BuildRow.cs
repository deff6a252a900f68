using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>A build's row in the schema.</summary>
/// <param name="Key">Name, version and number.</param>
/// <param name="Kind">The kind of the projection, one of <see cref="ProjectionKind"/>.</param>
/// <param name="State">Its purpose.</param>
/// <param name="SwitchesAlone">Whether it is shown automatically when it has caught up.</param>
/// <param name="IsCurrent">Whether readers of its version see it.</param>
/// <param name="Shown">The number of the last switch to it; 0 when there was none. The build with the highest number is shown.</param>
internal sealed record BuildRow(BuildKey Key, string Kind, BuildState State, bool SwitchesAlone, bool IsCurrent, long Shown)
{
    /// <summary>Whether a node has created its tables.</summary>
    internal bool IsMade { get; init; }

    /// <summary>Differs for a build that has begun again under the same number.</summary>
    internal long CreatedAt { get; init; }

    /// <summary>Whether it is to be shown without an operator's order, once it has caught up.</summary>
    /// <param name="versionReturns">Whether its version replaces the one that is shown, as after a rollback.</param>
    internal bool IsDue(bool versionReturns) =>
        State == BuildState.Filling ? SwitchesAlone : versionReturns && State == BuildState.Live && IsCurrent;

    /// <summary>All builds, ordered by name, version and number.</summary>
    internal static Task<List<BuildRow>> ReadAsync(NpgsqlConnection connection, SchemaName schema,
        CancellationToken cancellationToken, string? projection = null) =>
        connection.QueryAsync(
            $"""
            select b.projection, b.version, b.build, b.state, b.sample, b.switch_alone, b.build = p.build, b.shown, p.kind, b.made,
                (extract(epoch from b.created_at) * 1000000)::bigint
            from {schema}.builds b join {schema}.projections p on p.name = b.projection and p.version = b.version
            where $1 = '' or b.projection = $1 order by 1, 2, 3
            """,
            Of, cancellationToken, projection ?? "");

    private static BuildRow Of(NpgsqlDataReader row)
    {
        var state = Enum.Parse<BuildState>(row.GetString(3), ignoreCase: true);
        var id = new ProjectionId(row.GetString(0), row.GetInt32(1));
        var key = new BuildKey(id, row.GetInt32(2), state == BuildState.Shadow ? row.GetInt32(4) : null);
        return new BuildRow(key, row.GetString(8), state, row.GetBoolean(5), row.GetBoolean(6), row.GetInt64(7))
        {
            IsMade = row.GetBoolean(9),
            CreatedAt = row.GetInt64(10),
        };
    }
}

/// <summary>The purpose of a build.</summary>
internal enum BuildState
{
    /// <summary>To be shown, but not shown yet.</summary>
    Filling,

    /// <summary>Shown now or before; a build shown before is kept up to date so that readers can switch back.</summary>
    Live,

    /// <summary>Built only for comparison with the one shown.</summary>
    Shadow,
}
