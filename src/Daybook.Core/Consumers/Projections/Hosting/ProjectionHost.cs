using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// Keeps read models up to date by running their projections in the background, on the partitions that this process owns.
/// </summary>
/// <remarks>
/// Each projection runs independently, so a parked or slow one does not block the others. In a book, one that follows the book's order has
/// a single runner; any other has one for each partition. The owner of a partition attaches its feed after takeover and detaches it when it
/// steps down.
/// </remarks>
public sealed partial class ProjectionHost : IProjections, IAsyncDisposable
{
    private readonly HostedPartitions _partitions = new();
    private readonly ProjectionRunnerContext _context;
    private readonly AsyncLock _changing;
    private readonly Signal _attaching;
    private volatile HostedBuild[] _builds;
    private volatile bool _stopped;
    private long _attachments;
    private int _isPlacing;

    /// <summary>Creates a host, which runs nothing until a partition is attached.</summary>
    /// <param name="writers">The projections; their names must differ.</param>
    /// <param name="decoder">Reads event bodies.</param>
    /// <param name="options">How they are run; null for the defaults.</param>
    /// <param name="time">Drives the pauses between attempts.</param>
    /// <param name="random">The source of retry jitter. It is used under a lock, and only while runners are created.</param>
    /// <param name="logger">Logs every change of state; null for no log.</param>
    /// <param name="scheduler">Runs the projections; null for the thread pool.</param>
    public ProjectionHost(
        IEnumerable<IProjectionWriter> writers, IEventDecoder decoder, ProjectionOptions? options, TimeProvider time, Random random,
        ILogger<ProjectionHost>? logger = null, Scheduler? scheduler = null)
        : this(writers, new(decoder, options ?? new(), scheduler ?? Scheduler.ThreadPool, time, SafeLogger.Of(logger), random))
    {
    }

    internal ProjectionHost(IEnumerable<IProjectionWriter> writers, ProjectionRunnerContext context)
    {
        _context = context;
        _context.RolledBack = TellListeners;
        _changing = new(context.Scheduler);
        _attaching = new(context.Scheduler);
        _builds = [.. writers.Select(writer => NewBuild(new(writer), replacedAt: 0))];
        Registered = Array.ConvertAll(_builds, build => build.Writer.Projection);
        if (Registered.GroupBy(id => id.Name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Two projections have the name '{twice.Key}'; names must differ by more than case.");
    }

    /// <inheritdoc/>
    public IReadOnlyList<ProjectionId> Registered { get; }

    /// <inheritdoc/>
    public IReadOnlyList<ProjectionStatus> Status => Sorted(_builds.SelectMany(StatusesOf));

    /// <summary>The status of each projection that is running in this process, for each partition.</summary>
    /// <remarks>A build that follows the book's order is listed for every partition or for none.</remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<ProjectionStatus> Runs => Sorted(Jobs.SelectMany(job => job.Statuses));

    internal ProjectionRunnerContext Context => _context;

    internal bool IsStopped => _stopped;

    private IEnumerable<RunnerJob> Jobs => _builds.SelectMany(build => build.Running.Jobs);

    /// <summary>
    /// Starts updating all read models in the background with one partition's events, which <paramref name="feed"/> supplies.
    /// </summary>
    /// <remarks>A feed of the same partition that was attached before is detached first.</remarks>
    /// <param name="feed">The feed of the partition's owner.</param>
    /// <param name="cancellationToken">Stops waiting for the earlier feed's runners to end.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host was stopped.</exception>
    public ValueTask AttachAsync(IEventFeed feed, CancellationToken cancellationToken = default) =>
        AttachAsync(feed, null, CancellationToken.None, cancellationToken);

    /// <summary>Stops all projections on a partition and waits for them to finish. It does nothing if none is running.</summary>
    public async ValueTask DetachAsync(PartitionId partition, CancellationToken cancellationToken = default)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_partitions.Attached.TryRemove(partition, out var gone))
            await PlaceAsync(partition, [gone]).ConfigureAwait(false);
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
        var before = Array.FindAll(BuildsOf(projection.Name), build => build.Writer.Projection == projection);
        if (builds.Any(build => build.Writer.Projection != projection) || builds.Count(build => build.IsCurrent) > 1)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The builds given for projection {projection} belong to another projection, or more than one is current.");
        if (_stopped)
            return;
        var hadCurrent = Array.Exists(before, build => build.IsCurrent);
        var after = builds.Select(wanted => (Wanted: wanted, Hosted: Array.Find(before, each => ReferenceEquals(each.Writer, wanted.Writer))
            ?? NewBuild(wanted, hadCurrent && wanted.IsCurrent ? Attachments : 0))).ToList();
        _builds = [.. _builds.Except(before), .. after.Select(each => each.Hosted)];
        await Task.WhenAll(after.Where(each => each.Hosted.Build != each.Wanted).Select(each => each.Hosted.FollowAsync(each.Wanted)))
            .ConfigureAwait(false);
        foreach (var added in _builds.Where(build => build.Writer.Projection == projection).Except(before))
        {
            await added.PlaceAsync(null).ConfigureAwait(false);
            foreach (var site in added.ReplacedAt > 0 ? added.Sites : [])
                TellListeners(projection, site.Id);
        }
        foreach (var gone in before.Except(_builds))
            await gone.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Stops all projections that this host runs, and waits for them to finish.</summary>
    /// <remarks>A projection whose code does not return within a few seconds is left behind, and logged as an error.</remarks>
    public async ValueTask DisposeAsync()
    {
        using var turn = await _changing.EnterAsync().ConfigureAwait(false);
        if (_stopped)
            return;
        _stopped = true;
        if (_context.Watch?.Job is { } watching)
            await _context.TryStopAsync(watching).ConfigureAwait(false);
        await Task.WhenAll(_builds.Select(build => build.DisposeAsync().AsTask())).ConfigureAwait(false);
        HostedPartition[] sites = [.. _partitions.Attached.Values, .. _partitions.StandIns.Values];
        _partitions.Attached.Clear();
        _partitions.StandIns.Clear();
        await Task.WhenAll(sites.Select(site => site.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>Attaches a partition of a book, which records the read models that lack events.</summary>
    internal async ValueTask AttachAsync(
        IEventFeed feed, IncompleteRecord? incomplete, CancellationToken ownership, CancellationToken cancellationToken)
    {
        using var turn = await _changing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_stopped)
            throw Stopped($"partition {feed.Partition} cannot be attached");
        List<HostedPartition> gone = _partitions.Attached.TryGetValue(feed.Partition, out var before) ? [before] : [];
        var site = new HostedPartition(feed, _context) { Incomplete = incomplete, Ownership = ownership, Number = Attachments };
        _partitions.Attached[feed.Partition] = site;
        foreach (var standIn in _partitions.StandIns.Where(each => each.Key.Partition == feed.Partition))
        {
            _partitions.StandIns.TryRemove(standIn);
            gone.Add(standIn.Value);
        }
        await PlaceAsync(feed.Partition, gone).ConfigureAwait(false);
        site.WhenLost(PlaceSoon);
        Interlocked.Increment(ref _attachments);
        _attaching.Raise();
    }

    /// <summary>The rows of <see cref="Status"/> for one projection and partition.</summary>
    internal IEnumerable<ProjectionStatus> StatusOf(ProjectionId projection, PartitionId partition) =>
        from build in _builds
        where build.Writer.Projection == projection
        let site = build.SiteOn(partition)
        where site is not null
        orderby build.Writer.Build
        select build.StatusOn(site);

    /// <summary>The rows of the partitions that this process owns, and of those that it stands in for.</summary>
    private IEnumerable<ProjectionStatus> StatusesOf(HostedBuild build) => _stopped ? [] : build.Running.Jobs
        .Where(job => job.Site.IsStandIn).SelectMany(job => job.Statuses)
        .Concat(build.Sites.Where(site => site is { IsStandIn: false, HasMoved: false }).Select(build.StatusOn))
        .DistinctBy(status => status.Partition);

    private static List<ProjectionStatus> Sorted(IEnumerable<ProjectionStatus> rows) =>
        [.. rows.OrderBy(row => row.Projection.Name, StringComparer.Ordinal).ThenBy(row => row.Partition).ThenBy(row => row.Build)];

    /// <summary>Has all builds follow a change of one partition, and then ends the readers that it had before.</summary>
    private async Task PlaceAsync(PartitionId partition, IEnumerable<HostedPartition> gone)
    {
        await Task.WhenAll(_builds.Select(build => build.PlaceAsync(partition))).ConfigureAwait(false);
        foreach (var site in gone)
            await site.DisposeAsync().ConfigureAwait(false);
        if (_context.Watch is { Job: null } watch && Guarded().Any())
            watch.Start(_context.Jobs, Guarded);
    }

    /// <summary>Starts a job that moves the builds whose order or lead has changed. One job serves all changes before it runs.</summary>
    private void PlaceSoon()
    {
        if (_stopped || Array.TrueForAll(_builds, static build => build.Fits) || Interlocked.Exchange(ref _isPlacing, 1) == 1)
            return;
        _context.Jobs.StartOnce(new("projection-move"), async (_, token) =>
        {
            using var turn = await _changing.EnterAsync(token).ConfigureAwait(false);
            Interlocked.Exchange(ref _isPlacing, 0);
            await Task.WhenAll(_builds.Where(build => !_stopped && !build.Fits).Select(build => build.PlaceAsync(null)))
                .ConfigureAwait(false);
        });
    }

    private HostedBuild NewBuild(ProjectionBuild build, long replacedAt)
    {
        var name = build.Writer.Projection.Name;
        var order = _context.Audiences.GetValueOrDefault(name) is { Order: not null, Mirror: null } && build.Writer is IAtomicWriter writer
            ? new BuildOrder(writer, _context, () => CurrentOf(name), PlaceSoon)
            : null;
        return new HostedBuild(build, order, _partitions, _context) { ReplacedAt = replacedAt };
    }

    private IEnumerable<ProjectionRunner> Guarded() => Jobs.Select(job => job.Runner).Where(runner => runner.Guard is not null);

    private void TellListeners(ProjectionId projection, PartitionId partition)
    {
        foreach (var listener in _builds.Select(build => build.Writer).OfType<IRollbackListener>())
            listener.RolledBack(projection, partition);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: it is none of the host's.</exception>
    private HostedBuild[] BuildsOf(string projection)
    {
        var builds = Array.FindAll(_builds, build => build.Name == projection);
        if (builds.Length > 0 || Registered.Any(id => id.Name == projection))
            return builds;
        var known = Registered.Count == 0 ? "none was added" : "known are: " + string.Join(", ", Registered.Select(id => $"'{id.Name}'"));
        var reaction = Registered.FirstOrDefault(id => id.Name == ProjectionId.ReactionPrefix + projection).Name;
        throw new DaybookException(ErrorCode.UnknownType, reaction is null
            ? $"There is no projection '{projection}'; {known}."
            : $"There is no projection '{projection}'. The reaction of that name is addressed as '{reaction}'.");
    }

    private static DaybookException Stopped(string what, Exception? cause = null) =>
        new(ErrorCode.Closed, $"Projections were stopped; {what}.", cause);
}
