using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>Reads the checkpoints of all versions of some projections, with what their runners have reported, in one statement.</summary>
internal static class StoredVersions
{
    /// <inheritdoc cref="IVersionedSink.ReadVersionsAsync"/>
    internal static async ValueTask<IReadOnlyList<VersionCheckpoint>> ReadAsync(
        PostgresDatabase database, IReadOnlyList<ProjectionId> projections, bool isBackground, CancellationToken cancellationToken)
    {
        using var guard = new GuardedToken(cancellationToken);
        var (schema, builds) = (database.Schema, projections.Select(projection => new BuildKey(projection)).ToList());
        var use = isBackground ? ConnectionUse.Writer : ConnectionUse.Query;
        try
        {
            await using var connection = await database.OpenAsync(guard.Token, use).ConfigureAwait(false);
            return await connection.QueryAsync(
                Statement(schema), Of, guard.Token,
                projections.Select(each => each.Name).ToArray(), projections.Select(each => each.Version).ToArray(),
                builds.Select(build => BuildKey.Qualified(schema, build.LiveView)).ToArray(),
                builds.Select(build => BuildKey.Qualified(schema, build.ShownView)).ToArray()).ConfigureAwait(false);
        }
        catch (PostgresException error) when (PostgresErrors.IsMissing(error))
        {
            return [];
        }
        catch (Exception error) when (database.Meaning(error) is var meant && (guard.Meaning(meant) ?? meant) is var meaning
            && !ReferenceEquals(meaning, error))
        {
            throw meaning;
        }
    }

    /// <summary>The condition that a row <c>r</c> of <c>runs</c> is still being reported. A node with a mark in its name may touch one
    /// row for all of its runs.</summary>
    internal static string IsRecent(SchemaName schema) => $"""
        (r.seen_at > now() - interval '6 seconds'
            or r.node in (select node from {schema}.runs where seen_at > now() - interval '6 seconds' and node like '% #%'))
        """;

    /// <summary>A query for the names of the projections of which several versions are running, in order.</summary>
    internal static string Contested(SchemaName schema) =>
        $"select projection from {schema}.runs r where {IsRecent(schema)} group by 1 having min(version) < max(version) order by 1";

    /// <summary>A build is lent if it is shown, and the view of the requested version selects from the view of what is shown.</summary>
    private static string Statement(SchemaName schema) => $"""
        select c.projection, c.version, c.partition, c.next_offset, c.caught_up, c.book, r.state, r.error,
            (select max(e.epoch) from {schema}.checkpoints e
                where e.projection = c.projection and e.version = c.version and e.partition = c.partition),
            case when c.version <> k.version
                and exists (select from {schema}.builds b where b.projection = k.name and b.version = k.version and b.state = 'filling')
                and (c.version, c.build) =
                    (select b.version, b.build from {schema}.builds b where b.projection = k.name order by b.shown desc limit 1)
            then exists (select from pg_rewrite w join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = w.oid
                where w.ev_class = to_regclass(k.live) and d.refobjid = to_regclass(k.shown))
            else false end,
            c.version = k.version and p.kind <> '{ProjectionKind.Raw}' and to_regclass(k.live) is null,
            p.kind <> '{ProjectionKind.Raw}'
                and c.version = (select b.version from {schema}.builds b where b.projection = k.name order by b.shown desc limit 1)
        from unnest($1::text[], $2::integer[], $3::text[], $4::text[]) as k (name, version, live, shown)
        join {schema}.projections p on p.name = k.name
        join {schema}.checkpoints c on c.projection = p.name and c.version = p.version and c.build = p.build
        left join {schema}.runs r on r.projection = c.projection and r.version = c.version and r.build = c.build
            and r.partition = c.partition and {IsRecent(schema)}
        """;

    private static VersionCheckpoint Of(NpgsqlDataReader row) => new(
        new ProjectionId(row.GetString(0), row.GetInt32(1)), new PartitionId(row.GetInt32(2)), new JournalOffset(row.GetInt64(3)),
        new Epoch(row.GetInt64(8)), row.GetBoolean(4), Text(row, 5))
    {
        State = Enum.TryParse<ProjectionState>(Text(row, 6), out var state) ? state : null,
        Error = Text(row, 7),
        IsLent = row.GetBoolean(9),
        IsMissing = row.GetBoolean(10),
        IsShown = row.GetBoolean(11),
    };

    private static string? Text(NpgsqlDataReader row, int column) => row.IsDBNull(column) ? null : row.GetString(column);
}
