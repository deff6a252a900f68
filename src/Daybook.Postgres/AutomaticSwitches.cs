using Daybook.Diagnostics;
using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>
/// Shows a node's builds when they have caught up. The view without a version follows the release that owns partition 0: it stays with
/// the old version while that release owns the book, and returns to it after a rollback.
/// </summary>
internal sealed class AutomaticSwitches(PostgresDatabase database, ProjectionHost host, TimeProvider time, ILogger logger)
{
    private readonly ConditionLog<string> _notShown = new(time);

    /// <summary>The epoch in which each version was last seen shown. A later switch away from it is an operator's, and stays.</summary>
    private readonly Dictionary<ProjectionId, Epoch> _shownIn = [];

    /// <summary>Why a switch of the last run needs an operator; null if none does.</summary>
    internal string? Obstacle { get; private set; }

    private IBuildOwners Owners => host;

    /// <param name="connection">A connection with no open transaction.</param>
    /// <param name="builds">All builds of the schema.</param>
    /// <param name="projections">The versions that this node has.</param>
    /// <param name="cancellationToken">Cancels before a switch.</param>
    internal async Task RunAsync(
        NpgsqlConnection connection, List<BuildRow> builds, IEnumerable<ProjectionId> projections, CancellationToken cancellationToken)
    {
        Obstacle = null;
        var byName = builds.ToLookup(row => row.Key.Projection.Name);
        IReadOnlyList<ProjectionStatus>? statuses = null;
        foreach (var projection in projections.Where(each => byName[each.Name].Count() > 1))
        {
            var shown = byName[projection.Name].MaxBy(row => row.Shown)!;
            var first = (statuses ??= host.Status).FirstOrDefault(
                s => s.Projection == projection && s is { Partition.Value: 0, IsStandIn: false, State: ProjectionState.Running });
            Epoch? owned = first is null ? null : Owners.FirstEpoch ?? first.Epoch; // the status has the epoch of the build's lead
            if (owned is { } epoch && shown.Key.Projection == projection)
                _shownIn[projection] = epoch;
            var returns = owned is not null && (!_shownIn.TryGetValue(projection, out var seen) || seen != owned);
            foreach (var row in byName[projection.Name].Where(row => row.Key.Projection == projection && row.IsDue(returns)))
                await SwitchAsync(connection, row.Key, shown.Key, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task SwitchAsync(NpgsqlConnection connection, BuildKey build, BuildKey shown, CancellationToken cancellationToken)
    {
        // Checked without locks first, since a build is usually not caught up yet.
        var filling = await connection.ScalarAsync(
            $"select count(*) filter (where not caught_up) > 0 or count(*) = 0 from {database.Schema}.checkpoints where projection = $1 " +
            "and version = $2 and build = $3",
            cancellationToken, build.Projection.Name, build.Projection.Version, build.Number).ConfigureAwait(false);
        if (filling is true)
            return;
        var why = await OwnerRunsAsync(connection, shown, build, cancellationToken).ConfigureAwait(false)
            ? $"the owner of the book still runs version {shown.Projection.Version}"
            : await TrySwitchAsync(connection, build, cancellationToken).ConfigureAwait(false);
        var name = build.ToString();
        if (why is null)
        {
            _notShown.End(name, out _);
            logger.Switched(name);
        }
        else if (_notShown.Observe(name, out _))
        {
            logger.NotSwitched(name, why);
        }
    }

    /// <summary>A user's view that is in the way must not keep the supervisor from its other work.</summary>
    private async Task<string?> TrySwitchAsync(NpgsqlConnection connection, BuildKey build, CancellationToken cancellationToken)
    {
        try
        {
            return await new BuildSwitch(database, time).TryAsync(connection, build, alone: true, behind: false, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.DependentObjectsStillExist)
        {
            Obstacle = $"Projection {build} cannot be shown until you drop the views on it: {error.MessageText}";
            if (_notShown.Observe($"views of {build}", out _))
                logger.Blocked(build.ToString(), error.MessageText);
            return error.MessageText;
        }
    }

    /// <summary>Whether the owner of partition 0 may still run the version that is shown. If another partition leads the projection, only
    /// that owner can tell.</summary>
    private async Task<bool> OwnerRunsAsync(NpgsqlConnection connection, BuildKey shown, BuildKey build, CancellationToken token)
    {
        if (shown.Projection == build.Projection)
            return false;
        return await Owners.HasMovedLeadAsync(build.Projection.Name, token).ConfigureAwait(false)
            ? Owners.FirstEpoch is null
            : await HasLaterClaimAsync(connection, shown, build, token).ConfigureAwait(false);
    }

    /// <summary>Whether the shown build has a later claim. A stand-in claims below the owner's epoch.</summary>
    private async Task<bool> HasLaterClaimAsync(NpgsqlConnection connection, BuildKey shown, BuildKey build, CancellationToken token) =>
        await connection.ScalarAsync(
            $"""
            select s.epoch > b.epoch from {database.Schema}.checkpoints s join {database.Schema}.checkpoints b using (projection, partition)
            where projection = $1 and partition = 0 and s.version = $2 and s.build = $3 and b.version = $4 and b.build = $5
                and coalesce(s.book = b.book, true)
            """,
            token, build.Projection.Name, shown.Projection.Version, shown.Number, build.Projection.Version, build.Number)
            .ConfigureAwait(false) is true;
}
