using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps every build of the events table equal to the journals that are owned here, after expiry, truncation, redaction or the deletion of
/// a tenant. All of these change the manifest, so it needs no notice of them, and also finds those that happened while it did not run.
/// </summary>
/// <param name="router">Finds the owners.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="open">Waits until the sink is open and the projections run on a partition.</param>
internal sealed partial class EventsTableFollower(
    PartitionRouter router, PartitionServices services,
    Func<PartitionId, CancellationToken, ValueTask<(ProjectionHost Host, IProjectionSink Sink)>> open) : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    /// <summary>The database may be restored to a time before a revision without any change of its checkpoints.</summary>
    private static readonly TimeSpan s_recheck = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = services.Logging.CreateLogger<ProjectionHost>();
    private readonly EventRowDecoder _decoder = new(services.Models);
    private readonly BackgroundPace _pace = new(services.Scheduler, services.Time);
    private readonly ConditionLog<PartitionId> _failures = new(services.Time);
    private readonly ConcurrentDictionary<PartitionId, AsyncLock> _turns = new();
    private readonly ConditionalWeakTable<IProjectionRunner, Followed> _followed = [];
    private readonly CancellationTokenSource _closing = new();
    private Task _running = Task.CompletedTask;
    private bool _hasNoTable;

    public void Start() => _running = RunAsync();

    /// <summary>Returns when no build has a row that the partition's journal has lost or changed, and SQLite's files have no trace of one.
    /// It waits for builds that lag or are being filled.</summary>
    /// <exception cref="DaybookException">The table is parked, or its database has failed. Call it again.</exception>
    public async ValueTask PurgeAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var (host, sink) = await open(owner.Id, cancellationToken).ConfigureAwait(false);
        if (sink is not IEventsTableSink tables)
            return;
        foreach (var build in host.WholeBuilds(EventsTable.Name, owner.Id))
        {
            var rows = tables.RowsOf(build.Writer);
            await FollowAsync(owner, build.Runner, rows, static _ => default, cancellationToken).ConfigureAwait(false);
            await rows.ScrubAsync(isThorough: true).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await services.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_closing.IsCancellationRequested && !_hasNoTable)
        {
            await services.Scheduler.DelayAsync(s_interval, services.Time, _closing.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var owner in router.Owners.TakeWhile(_ => !_closing.IsCancellationRequested && !_hasNoTable))
            {
                try
                {
                    await LookAsync(owner, _closing.Token).ConfigureAwait(false);
                    _failures.End(owner.Id, out _);
                }
                catch (Exception e) // a store may throw anything
                {
                    var isEnding = _closing.IsCancellationRequested || router.Closing.HasBegun || owner.Feed.IsStopped;
                    if (!isEnding && e is not DaybookException { Code: ErrorCode.NotOwner } && _failures.Observe(owner.Id, out _))
                        LogBehind(owner.Id, e.Message);
                }
            }
        }
    }

    private async ValueTask LookAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var (host, sink) = await open(owner.Id, cancellationToken).ConfigureAwait(false);
        if (sink is not IEventsTableSink tables)
        {
            _hasNoTable = true;
            if (owner.Journal.Reader.Store is not MemoryLedgerStore)
                LogNoTable(sink.GetType().Name);
            return;
        }
        var builds = host.WholeBuilds(EventsTable.Name, owner.Id);
        foreach (var build in builds.Where(each => each.Runner.Status.State == ProjectionState.Running))
        {
            var chain = TableRevisions.ChainOf(owner.Journal.Manifest);
            var now = (chain, RuntimeHelpers.GetHashCode(_decoder.Bodies), build.Runner.Guard?.Rollbacks);
            if (_followed.TryGetValue(build.Runner, out var last) && last.State == now && services.Time.GetElapsedTime(last.At) < s_recheck)
                continue;
            var rows = tables.RowsOf(build.Writer);
            _pace.Begin();
            if (await FollowAsync(owner, build.Runner, rows, _pace.RestAsync, cancellationToken).ConfigureAwait(false))
                await rows.ScrubAsync(isThorough: false).ConfigureAwait(false);
            _followed.AddOrUpdate(build.Runner, new Followed(now, services.Time.GetTimestamp()));
        }
    }

    /// <summary>The runner may hold events that it has read before the journal changed, so it must first pass the present head.</summary>
    /// <returns>Whether anything was written.</returns>
    private async ValueTask<bool> FollowAsync(
        PartitionOwner owner, IProjectionRunner runner, IEventRows rows, Func<CancellationToken, ValueTask> pace,
        CancellationToken cancellationToken)
    {
        for (var reader = owner.Journal.Reader; ;)
        {
            var (known, whole) = (reader.Manifest, await reader.WholeAsync(cancellationToken).ConfigureAwait(false));
            var head = new Position(owner.Id, owner.Feed.Head);
            if (!ReferenceEquals(known, reader.Manifest))
                continue;
            if (head.Offset.Value == 0)
                return false;
            await runner.WaitForAsync(new Position(owner.Id, head.Offset.Plus(-1)), cancellationToken).ConfigureAwait(false);
            using var turn = await _turns.GetOrAdd(owner.Id, _ => new(services.Scheduler)).EnterAsync(cancellationToken)
                .ConfigureAwait(false);
            if (TableRevisions.ChainOf(known) != TableRevisions.ChainOf(reader.Manifest))
                continue;
            var uncached = new JournalReader(reader.Store, $"partition {owner.Id}", whole);
            var pass = new TableRevisions(rows, uncached, head, owner.Feed.Epoch, pace)
            {
                RowOf = recorded => _decoder.Ignores(recorded) ? null : _decoder.RowOf(recorded),
                IsExposed = mark => _decoder.Bodies.OmitsMore(mark.Name, mark.Value),
            };
            await pass.RunAsync(cancellationToken).ConfigureAwait(false);
            return pass.HasRevised;
        }
    }

    [LoggerMessage(1342, LogLevel.Warning, "The events table may still show deleted or changed events of partition {Partition}: {Reason}")]
    private partial void LogBehind(PartitionId partition, string reason);

    [LoggerMessage(1343, LogLevel.Warning, "There is no events table, because the read models are kept by {Sink}")]
    private partial void LogNoTable(string sink);

    private sealed record Followed((string Chain, int Model, int? Rollbacks) State, long At);
}
