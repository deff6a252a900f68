using Daybook.Jobs;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Postgres;

/// <summary>
/// Gives existing tables the indexes that this process declares, in the background. An index that it does not declare may belong to
/// another release in a rolling deploy. So it is dropped only after a while, only if it was there at the first look, and only once.
/// </summary>
internal sealed class IndexKeeper(PostgresProjections sink, TimeProvider time, ILogger logger)
{
    internal static readonly TimeSpan Grace = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan s_interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromHours(1);

    private readonly PostgresDatabase _database = sink.Database;
    private readonly long _started = time.GetTimestamp();
    private readonly Dictionary<ProjectionId, HashSet<string>> _undeclared = [];
    private readonly Dictionary<ProjectionId, (long At, TimeSpan Pause, string Reason)> _failed = [];

    /// <summary>An index is built by one statement, which reports no progress and must not be cancelled for that.</summary>
    internal Job Start(JobSupervisor jobs) =>
        jobs.Start(new("postgres-indexes") { StuckAfter = s_longestPause, CancelsHungSteps = false }, StepAsync);

    /// <summary>Never throws. After a failure, a projection is left alone for twice as long as before.</summary>
    internal async Task RoundAsync(CancellationToken stop, JobProgress? progress = null)
    {
        foreach (var writer in sink.Writers)
        {
            var (projection, (failedAt, pause, _)) = (writer.Projection, _failed.GetValueOrDefault(writer.Projection));
            if (writer.Target is not IIndexedTarget target || !NeedsLook(projection, target)
                || (pause > TimeSpan.Zero && time.GetElapsedTime(failedAt) < pause))
                continue;
            try
            {
                progress?.Heartbeat();
                progress?.Begin($"updating the indexes of {projection}");
                await KeepAsync(projection, target.Indexes, stop).ConfigureAwait(false);
                _failed.Remove(projection);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                var reason = _database.Meaning(error).Message;
                pause = pause < s_longestPause / 2 ? (pause * 2) + (s_interval / 2) : s_longestPause;
                _failed[projection] = (time.GetTimestamp(), pause, $"The indexes of {projection} cannot be updated: {reason}");
                logger.IndexFailed(projection.ToString(), reason);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        await RoundAsync(stop, job.Progress).ConfigureAwait(false);
        // Replicas that started together must not keep meeting.
        var pause = s_interval * (1 + (_database.Options.Scheduler.NewRandom().NextDouble() / 4));
        return _failed.Count == 0 ? NextRun.After(pause) : NextRun.Blocked(_failed.Values.First().Reason, pause);
    }

    /// <summary>A projection without indexes costs the start nothing, and is looked at until no index of it is left to drop.</summary>
    private bool NeedsLook(ProjectionId projection, IIndexedTarget target) => target.Indexes.Count > 0 || _failed.ContainsKey(projection)
        || (time.GetElapsedTime(_started) >= s_interval && _undeclared.GetValueOrDefault(projection) is not { Count: 0 });

    private async Task KeepAsync(ProjectionId projection, IReadOnlyList<PostgresIndex> declared, CancellationToken stop)
    {
        await using var connection = await _database.OpenAsync(stop, ConnectionUse.Query, projection.Name).ConfigureAwait(false);
        var builds = await connection.QueryAsync(
            $"select build from {_database.Schema}.builds where projection = $1 and version = $2 and made and state <> 'shadow'",
            row => new BuildKey(projection, row.GetInt32(0)), stop, projection.Name, projection.Version).ConfigureAwait(false);
        var isFirst = _undeclared.TryAdd(projection, []);
        foreach (var build in builds)
        {
            var table = new TableIndexes(connection, _database.Schema, build);
            var found = await table.ReadAsync(stop).ConfigureAwait(false);
            if (isFirst)
                _undeclared[projection].UnionWith(found.Keys.Except(declared.Select(index => index.NameIn(build))));
            await DropAsync(table, build, found, stop).ConfigureAwait(false);
            await CreateAsync(table, build, declared.Where(index => !found.GetValueOrDefault(index.NameIn(build))), stop)
                .ConfigureAwait(false);
        }
    }

    private async Task DropAsync(TableIndexes table, BuildKey build, Dictionary<string, bool> found, CancellationToken stop)
    {
        var (undeclared, owner) = (_undeclared[build.Projection], build.ToString());
        foreach (var name in time.GetElapsedTime(_started) < Grace ? [] : found.Keys.Where(undeclared.Contains))
        {
            if (await table.IsBusyAsync(stop).ConfigureAwait(false))
                return;
            await table.DropAsync(name, stop).ConfigureAwait(false);
            undeclared.Remove(name);
            logger.IndexDropped(name, owner);
        }
    }

    /// <summary>An index that a stored value does not fit does not hold up the others.</summary>
    private async Task CreateAsync(TableIndexes table, BuildKey build, IEnumerable<PostgresIndex> missing, CancellationToken stop)
    {
        Exception? refusal = null;
        foreach (var index in missing)
        {
            if (await table.IsBusyAsync(stop).ConfigureAwait(false))
                break;
            try
            {
                await CreateAsync(table, build, index, stop).ConfigureAwait(false);
            }
            catch (Exception error) when (PostgresErrors.IsBadValue(error))
            {
                refusal ??= error;
            }
        }
        if (refusal is not null)
            throw _database.Meaning(refusal);
    }

    private async Task CreateAsync(TableIndexes table, BuildKey build, PostgresIndex index, CancellationToken stop)
    {
        var name = index.NameIn(build);
        if ((await table.ReadAsync(stop).ConfigureAwait(false)).TryGetValue(name, out var isValid))
        {
            if (isValid) // another replica was faster
                return;
            await table.DropAsync(name, stop).ConfigureAwait(false); // its build was interrupted
        }
        await table.CreateAsync(index, stop).ConfigureAwait(false);
        await table.AnalyzeAsync(stop).ConfigureAwait(false);
        var (owner, columns) = (build.ToString(), index.Declared?.ToString() ?? index.Definition);
        logger.IndexBuilt(owner, name, columns);
    }
}
