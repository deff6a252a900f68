using System.Globalization;
using Daybook.Jobs;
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
    private readonly AutomaticSwitches _switches;
    private readonly LossWatch _losses;
    private readonly JobSupervisor _jobs;
    private readonly Dictionary<ProjectionId, ProjectionPace> _fullPaces = [];
    private List<BuildRow> _builds = [];
    private List<string> _contested = [];
    private string? _mark;
    private object? _schemaId;
    private NpgsqlConnection? _listener;
    private bool _isNotified;
    private bool _isBusy;

    internal BuildSupervisor(PostgresProjections sink, ProjectionHost host, TimeProvider time, ILogger logger)
    {
        (_sink, _database, _host, _time, _logger) = (sink, sink.Database, host, time, logger);
        _limits = new ShadowLimits(Scheduler);
        _losses = new LossWatch(sink.Database, () => sink.Writers.Select(writer => writer.Projection), logger);
        (_jobs, _switches) = (new JobSupervisor(Scheduler, time, logger), new AutomaticSwitches(_database, host, time, logger));
        _pace = new ProjectionPace(_database.Options.RebuildShare, time);
        _board = new RunBoard(_database,
            string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}/{Environment.ProcessId}"), time);
        _orders = new OrderDesk(_database.Schema, host, _database.Pool.Watch);
    }

    private Scheduler Scheduler => _database.Options.Scheduler;

    private string? Obstacle => _losses.Obstacle ?? _switches.Obstacle;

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
            // The job tries again at once, and reports the error.
        }
        _sink.Jobs.Include(_jobs).Start(
            new("postgres-builds") { Backoff = new(s_interval, s_interval), LogFailure = Failed, LogRecovery = _logger.SupervisedAgain },
            StepAsync, CancellationToken.None);
        new IndexKeeper(_sink, _time, _logger).Start(_jobs);
    }

    public async ValueTask DisposeAsync()
    {
        await _jobs.DisposeAsync().ConfigureAwait(false);
        await DisconnectAsync().ConfigureAwait(false);
    }

    /// <summary>No projection starts before this is done, because its builds are unknown until then.</summary>
    private async Task PrepareAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await ReadBuildsAsync(connection, cancellationToken).ConfigureAwait(false);
        await RunBuildsAsync(connection, cancellationToken).ConfigureAwait(false);
        _database.AreBuildsKnown = true;
        await _database.Pool.ReportAsync((sql, read) => connection.QueryAsync(sql, read, cancellationToken)).ConfigureAwait(false);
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

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        try
        {
            var connection = _listener ?? await ListenAsync(stop).ConfigureAwait(false);
            if (!Volatile.Read(ref _isNotified))
                await PauseAsync(connection, job.Progress, stop).ConfigureAwait(false);
            job.Progress.Begin("checking the builds of read models");
            var (mark, rereads) = (_mark, Interlocked.Exchange(ref _isNotified, false) || _isBusy);
            _isBusy = await RoundAsync(connection, rereads, stop).ConfigureAwait(false);
            if (_mark != mark)
                Volatile.Write(ref _isNotified, true);
            return Obstacle is { } obstacle ? NextRun.Blocked(obstacle, TimeSpan.Zero) : NextRun.Now;
        }
        catch (Exception error)
        {
            await DisconnectAsync().ConfigureAwait(false);
            if (PostgresErrors.Within(error) is PostgresException refused && PostgresErrors.IsMissing(refused))
                await _losses.MissAsync(refused, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private void Failed(Exception error) =>
        _logger.Unsupervised(_database.ToString(), _database.Pool.Watch.LockWait is { } wait ? $"The database {wait}." : error.Message);

    private async Task<NpgsqlConnection> ListenAsync(CancellationToken stop)
    {
        var connection = _listener = await _database.OpenAsync(stop, ConnectionUse.Dedicated).ConfigureAwait(false);
        _isNotified = true;
        connection.Notification += (_, _) => Volatile.Write(ref _isNotified, true);
        await Wakeups.ListenAsync(connection, _database.Schema, stop).ConfigureAwait(false);
        return connection;
    }

    /// <summary>The pause is part of the step, because Npgsql reads notifications only while it waits.</summary>
    private Task<bool> PauseAsync(NpgsqlConnection connection, JobProgress progress, CancellationToken stop)
    {
        if (Obstacle is { } obstacle)
            progress.Block(obstacle);
        else
            progress.Idle();
        return connection.WaitAsync(s_interval, stop);
    }

    private ValueTask DisconnectAsync() => Interlocked.Exchange(ref _listener, null)?.DisposeAsync() ?? default;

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
        _mark = await _board.PublishAsync(connection, _host.Runs, isForced: rereads, round.Token).ConfigureAwait(false) ?? _mark;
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
