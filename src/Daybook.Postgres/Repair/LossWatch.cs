using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Repair;

/// <summary>Reports the read models of this node whose tables or schema were dropped, and has them rebuilt. One caller at a time.</summary>
/// <remarks>It uses the system's clock, because it keeps time with other processes.</remarks>
internal sealed partial class LossWatch(PostgresDatabase database, Func<IEnumerable<ProjectionId>> projections, ILogger logger)
{
    /// <summary>How long something must be missing before it is repaired. A restore with <c>--clean</c> creates it sooner, and the readers
    /// of all processes stop trusting their last check meanwhile.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(3);

    private Dictionary<ProjectionId, long> _since = [];
    private long? _schemaSince;
    private bool _isPending;

    /// <summary>The relations that were expected at the last look.</summary>
    internal string[] Watched { get; private set; } = [];

    /// <summary>Why the last repair failed; null once one succeeds or none is needed.</summary>
    internal string? Obstacle { get; private set; }

    /// <summary>Call it when all statements of a round have succeeded, which shows that the schema is whole.</summary>
    /// <returns>Whether to look again soon.</returns>
    internal bool EndRound()
    {
        var wasMissing = _schemaSince is not null;
        _schemaSince = null;
        return wasMissing || _isPending;
    }

    /// <summary>Call it when a statement has missed a table. If the schema is gone, a later connection creates it.</summary>
    internal async Task MissAsync(PostgresException error, CancellationToken stop)
    {
        var what = $"cannot be stored in {database}: {error.MessageText}";
        Report(projections().ToDictionary(projection => projection, _ => what));
        if (!IsOver(_schemaSince ??= TimeProvider.System.GetTimestamp()))
            return;
        // This fails while the book's own tables are being restored.
        await database.InTransactionAsync(isDurable: false, _ => Task.FromResult(true), stop).ConfigureAwait(false);
        database.ForgetSchema();
    }

    /// <summary>Looks for the relations of the builds, and repairs what has been missing for long enough.</summary>
    internal async Task LookAsync(NpgsqlConnection connection, List<BuildRow> builds, CancellationToken token)
    {
        var own = projections().ToHashSet();
        var found = await BuildDamage.FindAsync(connection, database.Schema, builds, row => own.Contains(row.Key.Projection), token)
            .ConfigureAwait(false);
        found.ForEach(each => database.Losses.NoteStored(each.Build.Key.Projection));
        Watched = [.. found.SelectMany(build => build.Tables.Concat(build.Views))];
        var damaged = found.FindAll(build => build.Missing.Length > 0);
        if (_schemaSince is null)
            Report(damaged.Where(each => each.Build.IsCurrent).ToDictionary(each => each.Build.Key.Projection, Describe));
        var repairable = damaged.Where(build => build.IsLost || build.LacksViews).Select(each => each.Build.Key).ToList();
        var now = TimeProvider.System.GetTimestamp();
        _since = damaged.Select(each => each.Build.Key.Projection).Distinct()
            .ToDictionary(id => id, id => _since.GetValueOrDefault(id, now));
        _isPending = repairable.Count > 0;
        Obstacle = _isPending ? Obstacle : null;
        foreach (var build in repairable.Where(build => IsOver(_since[build.Projection])))
            await RepairAsync(build, token).ConfigureAwait(false);
    }

    private static bool IsOver(long since) => TimeProvider.System.GetElapsedTime(since) >= s_grace;

    private string Describe(BuildDamage damage) => $"lacks {string.Join(", ", damage.Missing)} in {database}" +
        (damage.Build.Kind == ProjectionKind.Raw && !damage.IsLost ? "; to rebuild it, drop its other tables or raise its version" : "");

    private void Report(Dictionary<ProjectionId, string> missing)
    {
        foreach (var (projection, what) in missing.Where(each => !database.Losses.Missing.ContainsKey(each.Key)))
            LogMissing(logger, projection, what);
        database.Losses.Report(missing);
    }

    /// <summary>A repair that fails must not keep the supervisor from its other work.</summary>
    private async Task RepairAsync(BuildKey build, CancellationToken token)
    {
        try
        {
            var done = await database.InTransactionAsync(
                isDurable: true, connection => new BuildRepair(connection, database.Schema, build).RunAsync(token), token)
                .ConfigureAwait(false);
            Obstacle = null;
            if (done is not null)
                LogRepaired(logger, build, done);
        }
        catch (DaybookException error) when (error.InnerException is PostgresException)
        {
            _since[build.Projection] = TimeProvider.System.GetTimestamp();
            Obstacle = $"Projection {build} cannot be repaired: {error.Message}";
            LogNotRepaired(logger, build, error.Message);
        }
    }

    [LoggerMessage(7040, LogLevel.Error, "The read model of projection {Projection} {What}")]
    private static partial void LogMissing(ILogger logger, ProjectionId projection, string what);

    [LoggerMessage(7041, LogLevel.Information, "Projection {Build} was repaired: {What}")]
    private static partial void LogRepaired(ILogger logger, BuildKey build, string what);

    [LoggerMessage(7042, LogLevel.Warning, "Projection {Build} cannot be repaired yet: {Reason}")]
    private static partial void LogNotRepaired(ILogger logger, BuildKey build, string reason);
}
