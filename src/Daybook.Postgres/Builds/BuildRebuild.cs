using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>Replaces the current build of a version after a removal, in the same way as an operator's rebuild.</summary>
internal sealed class BuildRebuild(PostgresDatabase database, BuildKey current) : Rebuild
{
    private readonly SchemaName _schema = database.Schema;

    /// <summary>The condition that a row <c>r</c> of <c>runs</c> is parked at an event that its version's current build has skipped.
    /// </summary>
    internal static string IsAtSkippedEvent(SchemaName schema) => $"""
        exists (select from {schema}.skips s
            join {schema}.projections p on (p.name, p.version, p.build) = (s.projection, s.version, s.build)
            where (s.projection, s.version, s.partition, s.position) = (r.projection, r.version, r.partition, r.parked_at))
        """;

    public override ValueTask<int?> ContinueAsync(CancellationToken cancellationToken) =>
        database.InTransactionAsync(isDurable: true, connection => ContinueAsync(connection, cancellationToken), cancellationToken);

    private async Task<int?> ContinueAsync(NpgsqlConnection connection, CancellationToken token)
    {
        await connection.LockAsync(ProjectionVersions.LockOf(_schema, current.Projection.Name), token).ConfigureAwait(false);
        var builds = (await BuildRow.ReadAsync(connection, _schema, token, current.Projection.Name).ConfigureAwait(false))
            .FindAll(row => row.Key.Projection == current.Projection);
        if (!builds.Exists(row => row.Key == current && row.IsCurrent))
            return null; // the host is about to learn of a switch
        if (builds.Find(row => row is { State: BuildState.Filling, SwitchesAlone: true }) is not { } filling)
        {
            return (await new BuildChanges(_schema).AddAsync(connection, current.Projection, BuildState.Filling, switchesAlone: true, 100,
                token).ConfigureAwait(false)).Number;
        }
        if (filling.Key != current && await OrderSkipsAsync(connection, filling.Key, token).ConfigureAwait(false) > 0)
            await Wakeups.SendAsync(connection, _schema, token).ConfigureAwait(false);
        return null;
    }

    private Task<int> OrderSkipsAsync(NpgsqlConnection connection, BuildKey filling, CancellationToken token) => connection.ExecuteAsync(
        $"""
        insert into {_schema}.orders (verb, projection, version, build, partition, position)
        select '{OrderDesk.Skip}', projection, version, build, partition, parked_at from {_schema}.runs r
        where projection = $1 and version = $2 and build = $3 and state = 'Parked' and {IsAtSkippedEvent(_schema)}
            and not exists (select from {_schema}.orders o
                where o.projection = $1 and o.version = $2 and o.build = $3 and o.done_at is null)
        """,
        token, filling.Projection.Name, filling.Projection.Version, filling.Number);
}
