using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// Keeps read models up to date by running their projections in the background, on each partition that this process owns.
/// </summary>
/// <remarks>
/// Each pair runs independently, so a parked or slow one does not block the others. The owner of a partition attaches its
/// feed after takeover and detaches it when it steps down.
/// </remarks>
/// <param name="writers">The projections; their names must differ.</param>
/// <param name="decoder">Reads event bodies.</param>
/// <param name="options">How they are run; null for the defaults.</param>
/// <param name="time">Drives the pauses between attempts.</param>
/// <param name="random">The source of retry jitter. It is used under a lock, and only while attaching.</param>
/// <param name="logger">Logs every change of state; null for no log.</param>
/// <param name="scheduler">Runs the projections; null for the thread pool.</param>
public sealed partial class ProjectionHost(
    IEnumerable<IProjectionWriter> writers,
    IEventDecoder decoder,
    ProjectionOptions? options,
    TimeProvider time,
    Random random,
    ILogger<ProjectionHost>? logger = null,
    Scheduler? scheduler = null) : IProjections, IAsyncDisposable
{
    private readonly HostedBuilds _builds = new(writers);
    private readonly ProjectionRunnerContext _context = new(decoder, Valid(options), scheduler ?? Scheduler.ThreadPool, time,
        SafeLogger.Of(logger));
    private readonly AsyncLock _changing = new(scheduler ?? Scheduler.ThreadPool);
    private readonly ConcurrentDictionary<PartitionId, AttachedPartition> _attached = new();
    private volatile bool _stopped;

    /// <inheritdoc cref="HostedBuilds.Atomic"/>
    internal IReadOnlySet<string> Atomic => _builds.Atomic;

    /// <inheritdoc/>
    public IReadOnlyList<ProjectionId> Registered => _builds.Registered;

    /// <inheritdoc/>
    public IReadOnlyList<ProjectionStatus> Status =>
        StatusBy(_attached.Values.Where(static attached => !attached.HasMoved), static build => build.Statuses);

    /// <summary>The status of each projection that is running in this process, for each partition.</summary>
    /// <remarks>A build that follows the book's order is listed for every partition or for none.</remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<ProjectionStatus> Runs => StatusBy(_attached.Values, static build => build.Runs);

    private List<ProjectionStatus> StatusBy(
        IEnumerable<AttachedPartition> partitions, Func<AttachedBuild, IEnumerable<ProjectionStatus>> of) =>
    [
        .. StandIns.Statuses.Concat(partitions.SelectMany(a => a.Builds).SelectMany(of))
            .DistinctBy(s => (s.Projection, s.Partition, s.Build)) // a former owner keeps its stopped runners
            .OrderBy(s => s.Projection.Name, StringComparer.Ordinal).ThenBy(s => s.Partition).ThenBy(s => s.Build),
    ];

    /// <summary>
    /// Starts updating all read models in the background with one partition's events, which <paramref name="feed"/> supplies.
    /// </summary>
    /// <remarks>A feed of the same partition that was attached before is detached first.</remarks>
    /// <param name="feed">The feed of the partition's owner.</param>
    /// <param name="cancellationToken">Stops waiting for the earlier feed's runners to end.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host was stopped.
    /// <see cref="ErrorCode.InvalidArgument"/>: a projection is atomic; only a book can run it.</exception>
    public ValueTask AttachAsync(IEventFeed feed, CancellationToken cancellationToken = default) =>
        AttachAsync(feed, null, null, CancellationToken.None, cancellationToken);

    /// <summary>Stops all projections on a partition and waits for them to finish. It does nothing if none is running.</summary>
    public async ValueTask DetachAsync(PartitionId partition, CancellationToken cancellationToken = default)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        await RemoveAsync(partition).ConfigureAwait(false);
    }

    /// <summary>
    /// Sets which copies of a projection's read model this process keeps up to date, such as the one in use and one being rebuilt.
    /// </summary>
    /// <remarks>
    /// It applies to attached partitions and to those attached later. Listed builds that are already running continue, and unlisted ones
    /// are stopped in order. By default, the host runs the writers passed to its constructor.
    /// </remarks>
    /// <param name="projection">One of the projections that the host was made with.</param>
    /// <param name="builds">Its builds, at most one of them current.</param>
    /// <param name="cancellationToken">Stops waiting for the host's turn.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: the host was not made with the projection.
    /// <see cref="ErrorCode.InvalidArgument"/>: a build is of another one, or two are current.</exception>
    public async ValueTask RunAsync(ProjectionId projection, IReadOnlyCollection<ProjectionBuild> builds,
        CancellationToken cancellationToken = default)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        _builds.Replace(projection, builds);
        foreach (var attached in _attached.Values)
            await attached.RunAsync(_builds.All, NewRandom).ConfigureAwait(false);
        await StandIns.UpdateAsync(projection.Name, NewRandom).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default)
    {
        try
        {
            await BuildWaits.ShownAsync(Find(projection, position.Partition), position, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (_stopped && e.Code == ErrorCode.NotOwner)
        {
            throw Stopped("no wait can end", e);
        }
    }

    /// <inheritdoc/>
    public void Retry(string projection, PartitionId partition) => Resume(FindToResume(projection, partition), partition, null);

    /// <inheritdoc/>
    public void Skip(string projection, Position position) =>
        Resume(FindToResume(projection, position.Partition), position.Partition, position);

    /// <inheritdoc/>
    public async ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default)
    {
        var builds = Array.FindAll(FindAny(projection, partition), b => b.IsWhole);
        if (Array.Exists(builds, b => b.Job.Role.Setup.Completeness is null))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{projection}' is not a read model of the application, so it cannot be accepted as incomplete.");
        foreach (var build in builds)
            await build.Handle.AcceptIncompleteAsync(build.Job, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask AcceptOrderAsync(string projection, CancellationToken cancellationToken = default)
    {
        if (Array.Find(FindAny(projection, LeadOf(projection)), b => b.IsCurrent) is not { Job.Order: { } order } build)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{projection}' is not a read model of the application, so it has no order to accept.");
        await order.AcceptAsync(build.Statuses.First(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Resumes a projection that stopped at a failed event in a partition, by retrying or skipping that event. If a rebuild has created a
    /// second copy of the read model, only the specified copy resumes.
    /// </summary>
    /// <remarks><see cref="Retry"/> and <see cref="Skip"/> do the same for all copies.</remarks>
    /// <param name="projection">The name of the projection.</param>
    /// <param name="build">The build's number, see <see cref="IProjectionWriter.Build"/>.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="skip">The offset of the event to leave out; null to try it again.</param>
    /// <exception cref="DaybookException">As for <see cref="Retry"/> and <see cref="Skip"/>.</exception>
    public void Resume(string projection, int build, PartitionId partition, JournalOffset? skip) =>
        Resume(Array.FindAll(FindToResume(projection, partition), b => b.Writer.Build == build), partition,
            skip is { } offset ? new Position(partition, offset) : null);

    /// <summary>Stops all projections that this host runs, and waits for them to finish.</summary>
    /// <remarks>A projection whose code does not return within a few seconds is left behind, and logged as an error.</remarks>
    public async ValueTask DisposeAsync()
    {
        using var turn = await _changing.EnterAsync().ConfigureAwait(false);
        _stopped = true;
        if (_context.Watch?.Job is { } watching)
            await _context.TryStopAsync(watching).ConfigureAwait(false);
        await StandIns.RemoveAsync(static (_, _) => true).ConfigureAwait(false);
        await Task.WhenAll(_attached.Values.Select(a => RemoveAsync(a.Partition).AsTask())).ConfigureAwait(false);
    }

    /// <summary>Attaches a partition of a book, which records the read models that lack events.</summary>
    internal async ValueTask AttachAsync(
        IEventFeed feed, IncompleteRecord? incomplete, OrderedSource? source, CancellationToken ownership,
        CancellationToken cancellationToken)
    {
        if (source is null && Atomic.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Projection '{Atomic.First()}' is atomic, so it cannot run on the feed of one partition. Add it to a book.");
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_stopped)
            throw Stopped($"partition {feed.Partition} cannot be attached");
        await StandIns.RemoveAsync((_, partition) => partition == feed.Partition).ConfigureAwait(false);
        await RemoveAsync(feed.Partition).ConfigureAwait(false);
        var attached = new AttachedPartition(feed, _context)
        {
            Incomplete = incomplete, Source = source, HandleOf = HandleOf, Ownership = ownership,
        };
        _attached[feed.Partition] = attached;
        await attached.RunAsync(_builds.All, NewRandom).ConfigureAwait(false);
        NoteOwned(feed);
        WatchSink(attached);
    }

    /// <summary>Waits until every build of a projection has applied a record and keeps it through a power loss.</summary>
    /// <exception cref="DaybookException">As for <see cref="WaitForAsync"/>.</exception>
    internal async ValueTask SettleAsync(string projection, Position position, CancellationToken cancellationToken)
    {
        foreach (var build in _builds.All.Where(b => b.Feed is null && b.Writer.Projection.Name == projection))
        {
            await BuildWaits.SettledAsync(Find(projection, position.Partition), build, position, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The builds of a projection on an owned partition that readers see, or may see one day.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: it does not run there.</exception>
    internal AttachedBuild[] WholeBuilds(string projection, PartitionId partition) =>
        Array.FindAll(Find(projection, partition), build => build.IsWhole);

    private async ValueTask RemoveAsync(PartitionId partition)
    {
        if (_attached.TryRemove(partition, out var attached))
            await attached.DisposeAsync().ConfigureAwait(false);
    }

    private IEnumerable<(CheckpointGuard Guard, ProjectionState State)> Guarded() =>
        _attached.Values.SelectMany(a => a.Builds).Concat(StandIns.Builds).Select(b => b.Runner)
            .Where(runner => runner?.Guard is not null).Select(runner => (runner!.Guard!, runner.Status.State));

    private void WatchSink(AttachedPartition attached)
    {
        if (attached.Builds.Any(b => b.Job.Role.Setup.Guard is not null))
            _context.Watch!.Start(_context.Jobs, Guarded);
    }

    private AttachedBuild[] Find(string projection, PartitionId partition)
    {
        _builds.Require(projection);
        partition = Atomic.Contains(projection) ? OrderedSource.First : partition;
        var builds = Array.FindAll(_attached.GetValueOrDefault(partition)?.Builds ?? [], b => b.Projection.Name == projection);
        if (builds.Length == 0 && _stopped)
            throw Stopped("none can be resumed or waited for");
        return builds.Length > 0
            ? builds
            : throw new DaybookException(ErrorCode.NotOwner,
                $"Partition {partition} is not owned here, so projection '{projection}' does not run on it here.");
    }

    /// <summary>The builds on a partition. If another process has it, they are the ordered ones that this process can resume.</summary>
    private AttachedBuild[] FindToResume(string projection, PartitionId partition)
    {
        var runsOn = Atomic.Contains(projection) ? OrderedSource.First : partition;
        if (_stopped || StandIns.Find(projection, runsOn) is not null || _attached.GetValueOrDefault(runsOn) is { HasMoved: false })
            return FindAny(projection, partition);
        _builds.Require(projection);
        AttachedBuild[] builds =
        [
            .. StandIns.Builds.Concat(OwnedBuilds).Where(b => b.Projection.Name == projection && b.Handle.ResumesAnyPartition)
                .DistinctBy(b => b.Writer),
        ];
        return builds.Length > 0
            ? builds
            : throw new DaybookException(ErrorCode.NotOwner,
                $"Partition {runsOn} is not owned here, so projection '{projection}' does not run on it here. Make the call in the " +
                "process that owns it, or use 'daybook projections' or the dashboard.");
    }

    /// <summary>Resumes every build that is parked there; when none is, the first reports what it does instead.</summary>
    private static void Resume(AttachedBuild[] builds, PartitionId partition, Position? skip)
    {
        foreach (var build in Array.FindAll(builds, b => b.MayBeParked(partition, skip)).DefaultIfEmpty(builds[0]))
            build.Handle.Resume(build.Job, partition, skip);
    }

    private static DaybookException Stopped(string what, Exception? cause = null) =>
        new(ErrorCode.Closed, $"Projections were stopped; {what}.", cause);

    private Random NewRandom() => new(random.Next());

    private static ProjectionOptions Valid(ProjectionOptions? options)
    {
        options ??= new ProjectionOptions();
        options.Validate();
        return options;
    }
}
