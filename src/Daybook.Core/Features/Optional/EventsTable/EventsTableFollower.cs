using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Memory;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Keeps every build of the events table equal to the journals that are owned here, after expiry, truncation, redaction or the deletion of
/// a tenant. All of these change the manifest, so it needs no notice of them, and also finds those that happened while it did not run.
/// </summary>
internal sealed partial class EventsTableFollower(PartitionServices services, BookProjections projections, EventRowDecoder decoder)
    : IDataPlace
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    /// <summary>The database may be restored to a time before a revision without any change of its checkpoints.</summary>
    private static readonly TimeSpan s_recheck = TimeSpan.FromMinutes(10);

    private readonly ILogger _logger = services.Logging.CreateLogger<ProjectionHost>();
    private readonly JobTurns _background = new(services.Scheduler);
    private readonly ConcurrentDictionary<PartitionId, RevisionTurn> _turns = new();
    private readonly ConditionalWeakTable<ProjectionRunner, Followed> _followed = [];
    private bool _hasNoTable;

    public IPartitionJob JobOf(PartitionOwner owner) => new FollowingJob(this, owner);

    /// <summary>The rows are made again from the journal, so it needs no editor.</summary>
    /// <remarks>Each row equals an event of the journal, which a dry run reports, without its personal members.</remarks>
    public ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken) =>
        editor.Scope.Kind == RemovalKind.Forgetting ? default : PurgeAsync(owner, Job.Heartbeat, cancellationToken);

    /// <summary>Returns when no build has a row that the partition's journal has lost or changed, and SQLite's files have no trace of one.
    /// It waits for builds that lag or are being filled.</summary>
    /// <exception cref="DaybookException">The table is parked, or its database has failed. Call it again.</exception>
    public async ValueTask PurgeAsync(PartitionOwner owner, Action heartbeat, CancellationToken cancellationToken)
    {
        var (host, sink) = await projections.OpenedAsync(owner.Id, cancellationToken).ConfigureAwait(false);
        if (sink is not IEventsTableSink tables)
            return;
        foreach (var runner in host.WholeRunners(EventsTable.Name, owner.Id))
        {
            var rows = tables.RowsOf(runner.Setup.Writer);
            await CatchUpAsync(owner, runner, cancellationToken).ConfigureAwait(false);
            await FollowAsync(owner, runner, rows, Beat, cancellationToken).ConfigureAwait(false);
            await rows.ScrubAsync(isThorough: true).ConfigureAwait(false);
        }

        ValueTask Beat(CancellationToken _)
        {
            heartbeat();
            return default;
        }
    }

    private async ValueTask<NextRun> StepAsync(PartitionOwner owner, Job job, CancellationToken cancellationToken)
    {
        if (projections.Models.Opening.Value is null)
            return NextRun.After(s_interval);
        var (host, sink) = await projections.OpenedAsync(owner.Id, cancellationToken).ConfigureAwait(false);
        if (sink is not IEventsTableSink tables)
        {
            if (!Interlocked.Exchange(ref _hasNoTable, true) && owner.Journal.Reader.Store is not MemoryLedgerStore)
                LogNoTable(sink.GetType().Name);
            return NextRun.Done;
        }
        var runners = host.WholeRunners(EventsTable.Name, owner.Id);
        foreach (var runner in runners.Where(each => each.Status.State == ProjectionState.Running))
        {
            var chain = TableRevisions.ChainOf(owner.Journal.Manifest);
            var now = (chain, RuntimeHelpers.GetHashCode(decoder.Bodies), runner.Guard?.Rollbacks);
            if (_followed.TryGetValue(runner, out var last) && last.State == now && services.Time.GetElapsedTime(last.At) < s_recheck)
                continue;
            await ReviseAsync(owner, runner, tables.RowsOf(runner.Setup.Writer), job, cancellationToken).ConfigureAwait(false);
            _followed.AddOrUpdate(runner, new Followed(now, services.Time.GetTimestamp()));
        }
        return NextRun.After(s_interval);
    }

    private async ValueTask ReviseAsync(
        PartitionOwner owner, ProjectionRunner runner, IEventRows rows, Job job, CancellationToken cancellationToken)
    {
        job.Progress.Begin("comparing the table with the journal");
        await CatchUpAsync(owner, runner, cancellationToken).ConfigureAwait(false);
        await _background.RunAsync(job, async rest =>
        {
            if (await FollowAsync(owner, runner, rows, rest, cancellationToken).ConfigureAwait(false))
                await rows.ScrubAsync(isThorough: false).ConfigureAwait(false);
        }, cancellationToken).ConfigureAwait(false);
    }

    private static Task CatchUpAsync(PartitionOwner owner, ProjectionRunner runner, CancellationToken token) =>
        owner.Feed.Head.Value == 0 ? Task.CompletedTask
            : runner.WaitAsync(BuildTarget.Record(new(owner.Id, owner.Feed.Head.Plus(-1))), token).AsTask();

    /// <summary>The runner may hold events that it has read before the journal changed, so it must first pass the present head.</summary>
    /// <returns>Whether anything was written.</returns>
    private async ValueTask<bool> FollowAsync(
        PartitionOwner owner, ProjectionRunner runner, IEventRows rows, Func<CancellationToken, ValueTask> pace,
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
            await runner.WaitAsync(BuildTarget.Record(new(owner.Id, head.Offset.Plus(-1))), cancellationToken).ConfigureAwait(false);
            var turn = _turns.GetOrAdd(owner.Id, _ => new(services.Scheduler));
            using var held = await turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            if (TableRevisions.ChainOf(known) != TableRevisions.ChainOf(reader.Manifest))
                continue;
            var uncached = new JournalReader(reader.Store, $"partition {owner.Id}", whole)
            {
                CacheBytes = reader.CacheBytes, Holder = reader.Holder,
            };
            var pass = new TableRevisions(rows, uncached, head, owner.Feed.Epoch, token => turn.PaceAsync(pace, token))
            {
                RowOf = recorded => decoder.Ignores(recorded) ? null : decoder.RowOf(recorded),
                IsExposed = mark => decoder.Bodies.OmitsMore(mark.Name, mark.Value),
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

    private sealed class FollowingJob(EventsTableFollower follower, PartitionOwner owner) : IPartitionJob
    {
        public JobOptions Options =>
            new("events-table") { First = NextRun.After(s_interval), Backoff = new(s_interval, s_interval), LogFailure = LogFailure };

        public ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken) =>
            follower.StepAsync(owner, job, cancellationToken);

        private void LogFailure(Exception error)
        {
            if (!owner.Feed.IsStopped && error is not DaybookException { Code: ErrorCode.NotOwner or ErrorCode.Closed })
                follower.LogBehind(owner.Id, error.Message);
        }
    }
}
