using System.Globalization;
using Daybook.Diagnostics;
using Daybook.Postgres.Builds;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Repair;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres;

/// <summary>
/// Makes a node's host run the builds listed in the schema, shows a new one when it has caught up, carries out orders and publishes
/// progress. It listens for notifications, and polls: every second while something happens, otherwise with one statement every
/// two seconds. While the server is unreachable, running builds continue.
/// </summary>
internal sealed class BuildSupervisor : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestRound = TimeSpan.FromSeconds(15);

    private readonly PostgresDatabase _database;
    private readonly PostgresProjections _sink;
    private readonly ProjectionHost _host;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ProjectionPace _pace;
    private readonly RunBoard _board;
    private readonly OrderDesk _orders;
    private readonly ShadowLimits _limits;
    private readonly ConditionLog _unsupervised;
    private readonly AutomaticSwitches _switches;
    private readonly LossWatch _losses;
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<ProjectionId, ProjectionPace> _fullPaces = [];
    private List<BuildRow> _builds = [];
    private List<string> _contested = [];
    private string? _mark;
    private object? _schemaId;
    private Task _running = Task.CompletedTask;

    internal BuildSupervisor(PostgresProjections sink, ProjectionHost host, TimeProvider time, ILogger logger)
    {
        (_sink, _database, _host, _time, _logger) = (sink, sink.Database, host, time, logger);
        _limits = new ShadowLimits(Scheduler);
        _losses = new LossWatch(sink.Database, () => sink.Writers.Select(writer => writer.Projection), logger);
        (_unsupervised, _switches) = (new ConditionLog(time), new AutomaticSwitches(_database, host, time, logger));
        _pace = new ProjectionPace(_database.Options.RebuildShare, time);
        _board = new RunBoard(_database,
            string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}/{Environment.ProcessId}"), time);
        _orders = new OrderDesk(_database.Schema, host, _database.Pool.Watch);
    }

    private Scheduler Scheduler => _database.Options.Scheduler;

    internal async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        _database.AreBuildsKnown = false;
        try
        {
            var connection = await _database.OpenAsync(cancellationToken, ConnectionUse.Dedicated).ConfigureAwait(false);
            await using var closing = connection.ConfigureAwait(false);
            using var work = _database.Pool.Watch.Begin(connection, _database.Schema.Name, cancellationToken);
            await PrepareAsync(connection, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException away) when (away.IsTransient)
        {
            Failed(away);
        }
        _running = Task.WhenAll(RunAsync(_stop.Token), new IndexKeeper(_sink, _time, _logger).RunAsync(_stop.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await Scheduler.CancelAsync(_stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>No projection starts before this is done, because its builds are unknown until then.</summary>
    private async Task PrepareAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await ReadBuildsAsync(connection, cancellationToken).ConfigureAwait(false);
        await RunBuildsAsync(connection, cancellationToken).ConfigureAwait(false);
        _database.AreBuildsKnown = true;
    }

    /// <summary>Determines whether a new version has an old one to replace. A fault in the new version parks it later, visibly.</summary>
    private async ValueTask MakeAsync(Writing.PostgresProjectionWriter writer, CancellationToken cancellationToken)
    {
        try
        {
            await writer.EnsureAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException error)
        {
            if (error.Code is not (ErrorCode.NotOwner or ErrorCode.Corrupted)) // its first build was dropped, or is about to be replaced
                _logger.NotMade(writer.Target.Build.ToString(), error.Message);
        }
    }

    private async Task RunAsync(CancellationToken stop)
    {
        await Scheduler.YieldAsync().ConfigureAwait(false);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await WatchAsync(stop).ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error)
            {
                Failed(error);
                if (PostgresErrors.Within(error) is PostgresException refused && PostgresErrors.IsMissing(refused))
                    await _losses.MissAsync(refused, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await Scheduler.DelayAsync(s_interval, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Failed(Exception error)
    {
        if (_unsupervised.Observe(out _))
            _logger.Unsupervised(
                _database.ToString(), _database.Pool.Watch.LockWait is { } wait ? $"The database {wait}." : error.Message);
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        await using var connection = await _database.OpenAsync(stop, ConnectionUse.Dedicated).ConfigureAwait(false);
        var notified = 1;
        connection.Notification += (_, _) => Volatile.Write(ref notified, 1);
        await Wakeups.ListenAsync(connection, _database.Schema, stop).ConfigureAwait(false);
        for (var isBusy = false; ;)
        {
            var (mark, rereads) = (_mark, Interlocked.Exchange(ref notified, 0) == 1 || isBusy);
            isBusy = await RoundAsync(connection, rereads, stop).ConfigureAwait(false);
            if (_mark != mark)
                Volatile.Write(ref notified, 1);
            if (_unsupervised.End(out var episode))
                _logger.SupervisedAgain(episode.Duration);
            if (Volatile.Read(ref notified) == 0)
                await connection.WaitAsync(s_interval, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Always ends after a timeout: no notification arrives over a connection that the network has lost.</summary>
    /// <returns>Whether builds or orders are in progress.</returns>
    private async Task<bool> RoundAsync(NpgsqlConnection connection, bool rereads, CancellationToken stop)
    {
        using var round = new TimeLimit(s_longestRound, _time, stop);
        using var work = _database.Pool.Watch.Begin(connection, _database.Schema.Name, round.Token);
        if (!_database.AreBuildsKnown)
            await PrepareAsync(connection, round.Token).ConfigureAwait(false);
        else if (rereads)
            await ReadBuildsAsync(connection, round.Token).ConfigureAwait(false);
        await RunBuildsAsync(connection, round.Token).ConfigureAwait(false);
        var hasOrders = rereads && await _orders.CarryOutAsync(connection, round.Token).ConfigureAwait(false);
        _mark = await _board.PublishAsync(connection, _host.Status, isForced: rereads, round.Token).ConfigureAwait(false) ?? _mark;
        return _losses.EndRound() || hasOrders || _builds.Exists(build => build.State != BuildState.Live);
    }

    private async Task ReadBuildsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var id = await connection.ScalarAsync("select $1::regclass::oid::bigint", cancellationToken, $"{_database.Schema}.builds")
            .ConfigureAwait(false);
        if (!Equals(id, _schemaId)) // at the start, and after the schema was created again
        {
            foreach (var writer in _sink.Writers)
                await MakeAsync(writer, cancellationToken).ConfigureAwait(false);
            _database.Losses.NoteChange();
            _schemaId = id;
        }
        await _limits.ReadAsync(connection, _database.Schema, cancellationToken).ConfigureAwait(false);
        _builds = await BuildRow.ReadAsync(connection, _database.Schema, cancellationToken).ConfigureAwait(false);
        _contested = _builds.Exists(row => row.Key.Projection.Version > 1)
            ? await connection.QueryAsync(StoredVersions.Contested(_database.Schema), row => row.GetString(0), cancellationToken)
                .ConfigureAwait(false)
            : [];
        await _losses.LookAsync(connection, _builds, cancellationToken).ConfigureAwait(false);
        _board.Watched = _losses.Watched;
    }

    private async Task RunBuildsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        foreach (var writer in _sink.Writers)
        {
            var mine = _builds.FindAll(r => r.Key.Projection == writer.Projection);
            if (mine.Count > 0)
                await _host.RunAsync(writer.Projection, mine.ConvertAll(r => BuildOf(writer, r)), cancellationToken).ConfigureAwait(false);
        }
        await _switches.RunAsync(connection, _builds, _sink.Writers.Select(w => w.Projection), cancellationToken).ConfigureAwait(false);
    }

    private ProjectionBuild BuildOf(Writing.PostgresProjectionWriter writer, BuildRow row) => new(_sink.BuildOf(writer, row))
    {
        IsCurrent = row.IsCurrent,
        Pace = row switch
        {
            { State: BuildState.Filling, IsCurrent: true } when !writer.Target.ServesPrevious => FullPaceOf(writer.Projection),
            { State: BuildState.Live, IsCurrent: true } when _contested.Contains(writer.Projection.Name) => FullPaceOf(writer.Projection),
            { State: BuildState.Live } => null,
            _ => _pace,
        },
        Feed = row.State == BuildState.Shadow ? _limits.FeedOf(row.Key) : null,
    };

    /// <summary>A pace without pauses, for a build that readers wait for. Unlike a build without a pace, it stores every checkpoint, which
    /// the readers of all processes compare with those of other versions.</summary>
    private ProjectionPace FullPaceOf(ProjectionId projection) =>
        _fullPaces.TryGetValue(projection, out var pace) ? pace : _fullPaces[projection] = new ProjectionPace(1, _time);
}
