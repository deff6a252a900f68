using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Repair;

/// <summary>
/// Repairs one build in the open transaction. A lost build is replaced by an empty one, which every node then starts as it starts any
/// other. Its views are created when it has caught up, so no reader sees a part of it.
/// </summary>
internal sealed class BuildRepair(NpgsqlConnection connection, SchemaName schema, BuildKey build)
{
    private const string Row = "projection = $1 and version = $2 and build = $3";

    /// <summary>The position of the same kind of build before its first batch.</summary>
    private const string FirstPosition = $"coalesce(substring(position from '^{StoredOrder.Start}'), '')";

    private readonly object[] _key = [build.Projection.Name, build.Projection.Version, build.Number];
    private readonly PositionCommands _positions = new(build, schema);

    /// <summary>Examines the build again under its lock, because another node may have been faster.</summary>
    /// <returns>What was done; null if nothing was.</returns>
    internal async Task<string?> RunAsync(CancellationToken token)
    {
        await connection.ExecuteAsync("set local lock_timeout = '1s'", token).ConfigureAwait(false);
        await connection.LockAsync(ProjectionVersions.LockOf(schema, build.Projection.Name), token).ConfigureAwait(false);
        var all = await BuildRow.ReadAsync(connection, schema, token, build.Projection.Name).ConfigureAwait(false);
        var found = await BuildDamage.FindAsync(connection, schema, all, row => row.Key == build, token).ConfigureAwait(false);
        if (found is [{ LacksViews: true, Build: var whole }])
            return await TryShowAsync(whole, BuildDamage.IsShown(all, whole), token).ConfigureAwait(false) ? "it has its views" : null;
        if (found is not [{ IsLost: true, Build: var lost }])
            return null;
        if (lost.Kind == ProjectionKind.Raw)
            await ResetAsync(token).ConfigureAwait(false);
        else
            await ReplaceAsync(lost, token).ConfigureAwait(false);
        return lost.IsCurrent ? "it is rebuilt from the events" : "it was dropped, because no reader uses it";
    }

    private async Task ReplaceAsync(BuildRow lost, CancellationToken token)
    {
        var changes = new BuildChanges(schema);
        if (lost.IsCurrent)
        {
            var next = await changes.AddAsync(connection, build.Projection, lost.State, lost.SwitchesAlone, 100, token)
                .ConfigureAwait(false);
            await connection.ExecuteAsync(
                $"""
                with shown as (update {schema}.builds set shown = $5 where projection = $1 and version = $2 and build = $4),
                chosen as (update {schema}.projections set build = $4 where name = $1 and version = $2)
                insert into {schema}.checkpoints (projection, version, build, partition, next_offset, epoch, book)
                select projection, version, $4, partition, 0, epoch, book from {schema}.checkpoints where {Row}
                """,
                token, [.. _key, next.Number, lost.Shown]).ConfigureAwait(false);
            // Checkpoints without a position would mean a build by partition.
            if (await _positions.HasTableAsync(connection, token).ConfigureAwait(false))
            {
                await connection.ExecuteAsync(
                    $"insert into {schema}.positions select projection, version, $4, {FirstPosition} from {schema}.positions where {Row}",
                    token, [.. _key, next.Number]).ConfigureAwait(false);
            }
        }
        await changes.DropAsync(connection, lost, whole: false, token).ConfigureAwait(false);
    }

    /// <summary>A raw projection has one build only, so that one begins again.</summary>
    private async Task ResetAsync(CancellationToken token)
    {
        var hasPositions = await _positions.HasTableAsync(connection, token).ConfigureAwait(false);
        string[] changes =
        [
            $"update {schema}.checkpoints set next_offset = 0, caught_up = false",
            $"update {schema}.builds set made = false, created_at = clock_timestamp()",
            $"delete from {schema}.raw_tables", $"delete from {schema}.skips", $"delete from {schema}.runs",
            .. hasPositions ? [$"update {schema}.positions set position = {FirstPosition}"] : Array.Empty<string>(),
        ];
        foreach (var change in changes)
            await connection.ExecuteAsync($"{change} where {Row}", token, _key).ConfigureAwait(false);
        await Wakeups.SendAsync(connection, schema, token).ConfigureAwait(false);
    }

    private async Task<bool> TryShowAsync(BuildRow row, bool isShown, CancellationToken token)
    {
        if (await connection.ScalarAsync($"select bool_and(caught_up) from {schema}.checkpoints where {Row}", token, _key)
            .ConfigureAwait(false) is false)
            return false;
        var shown = build.SchemasIn(schema).Shown;
        if (row.Kind == ProjectionKind.Schema
            && await connection.ScalarAsync("select to_regnamespace($1)::text", token, shown).ConfigureAwait(false) is null)
            await connection.ExecuteAsync($"create schema {shown}", token).ConfigureAwait(false);
        await BuildViews.ShowInVersionAsync(connection, schema, build, row.Kind, token).ConfigureAwait(false);
        if (isShown)
            await BuildViews.ShowAsync(connection, schema, build, token).ConfigureAwait(false);
        await Wakeups.SendAsync(connection, schema, token).ConfigureAwait(false);
        return true;
    }
}
