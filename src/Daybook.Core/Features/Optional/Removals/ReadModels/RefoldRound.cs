using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>
/// One attempt to bring the read models of this process up to the last removal. Those that are shared with other processes are left to the
/// owner of partition 0, so that one scan serves them all.
/// </summary>
/// <param name="host">The book.</param>
/// <param name="projections">Its projections.</param>
/// <param name="register">The removals.</param>
/// <param name="hasOrders">Whether an order waits for the round. Otherwise it only refolds builds that have missed a removal.</param>
internal sealed class RefoldRound(RemovalHost host, BookProjections projections, RemovalRegister register, bool hasOrders)
{
    private const long MostBytes = 256 << 20;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_stretch = TimeSpan.FromMilliseconds(50);

    private long _rested;

    /// <summary>Paces the reads.</summary>
    public required Job Job { get; init; }

    public required SearchedLedgers Searched { get; init; }

    public bool HasOrders => hasOrders;

    public IPartitionClient Partitions => host.Partitions;

    /// <summary>Whether a build that another process refolds must be looked at again.</summary>
    public bool IsWatching { get; private set; }

    public BookModel Model { get; } = host.Services.Models.Now;

    public HashSet<PartitionId> Owned { get; } = [.. host.Partitions.Map.All.Where(host.Local.Router.Owns)];

    public List<BuildFollower> Followers { get; } = [];

    /// <summary>What concerns every order: sinks that cannot be reached, and builds that are not current.</summary>
    public List<ReadModelFinding> Findings { get; } = [];

    /// <summary>Whether the read models of a set, or the timers' table, may be in its sink.</summary>
    public static bool HasReadModels(ProjectionSet set) =>
        set.Host is not null || set.Models.Plan.Names.Any(name => !name.Contains(':', StringComparison.Ordinal));

    /// <summary>The current builds of the application's read models.</summary>
    public static IEnumerable<HostedBuild> BuildsOf(OpenProjections open) => open.Projections
        .Where(each => each is { IsReadModel: true, Audience.Mirror: null })
        .Select(each => open.Host.CurrentBuild(each.Writer.Projection.Name)).OfType<HostedBuild>();

    public static bool IsShared(HostedBuild build) => build.Writer is IAtomicWriter { IsShared: true };

    /// <summary>A silo with a sink of its own has the events of its own partitions only.</summary>
    public Func<PartitionId, bool> PartitionsOf(HostedBuild build) =>
        IsShared(build) || !build.Context.Site.IsSpread ? static _ => true : Owned.Contains;

    public JournalGaps NewGaps() => new(host.Storage.Value!, Searched);

    /// <summary>Rests after each stretch of work, so that commands keep most of the processor and the store.</summary>
    public async ValueTask PaceAsync(CancellationToken cancellationToken)
    {
        if (host.Time.GetElapsedTime(_rested) < s_stretch)
            return;
        await Job.Pace.RestAsync(cancellationToken).ConfigureAwait(false);
        _rested = host.Time.GetTimestamp();
    }

    /// <summary>Calls a sink that may not respond.</summary>
    public async ValueTask<T> WithinPatienceAsync<T>(Func<CancellationToken, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_patience, host.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await call(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The sink has not responded within {s_patience.TotalSeconds} s.", e);
        }
    }

    /// <param name="earlier">The followers of the last round.</param>
    /// <param name="unpurged">The sinks that may keep the bytes of deleted rows. It is updated.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask RunAsync(
        IReadOnlyList<BuildFollower> earlier, HashSet<ProjectionSet> unpurged, CancellationToken cancellationToken)
    {
        var sets = new List<(ProjectionSet Set, OpenProjections Open)>();
        foreach (var set in projections.Sets.Where(HasReadModels))
        {
            if (set.Models.Opening is { Value: null } closed)
            {
                Findings.Add(ReadModelFinding.Of(closed.Why is { } why ? RefoldErrors.NotOpen(why.Message) : null));
                continue;
            }
            var open = set.Models.Opening.Value!;
            sets.Add((set, open));
            Followers.AddRange(BuildsOf(open).Where(IsDoneHere).Select(build =>
                earlier.FirstOrDefault(each => each.Build == build) ?? new(build, register, host.Time)));
        }
        await Task.WhenAll(Followers.Select(each => each.LookAsync(this, cancellationToken))).ConfigureAwait(false);
        if (register.IsStored)
            await InspectAsync([.. sets.SelectMany(each => BuildsOf(each.Open))], cancellationToken).ConfigureAwait(false);
        try
        {
            await RefoldAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Followers.ForEach(follower => follower.EndRound());
        }
        foreach (var (set, open) in sets)
            await CleanAsync(set, open, unpurged, cancellationToken).ConfigureAwait(false);
    }

    private bool IsDoneHere(HostedBuild build) =>
        IsShared(build) ? Owned.Contains(default) || build.Sites.Any(site => site.IsStandIn) : Owned.Count > 0;

    /// <summary>While an order waits here, no build counts as having missed it, so the order is not held up for a look.</summary>
    private async ValueTask InspectAsync(List<HostedBuild> builds, CancellationToken cancellationToken)
    {
        var watched = builds.FindAll(build => !IsDoneHere(build));
        var missed = new MissedRemovals(host);
        IsWatching = watched.Count > 0;
        if (hasOrders)
            return;
        try
        {
            var stale = Followers.Where(each => each.IsStale).Select(each => each.Build);
            await WithinPatienceAsync(token => missed.InspectAsync(stale, register.Numbers, token), cancellationToken)
                .ConfigureAwait(false);
            IsWatching = await WithinPatienceAsync(token => missed.InspectAsync(watched, register.Numbers, token), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // The runners report an outage of the sink, and a later round looks again.
        }
    }

    private async ValueTask RefoldAsync(CancellationToken cancellationToken)
    {
        var stale = Followers.FindAll(each => each.IsStale);
        var gaps = NewGaps();
        Job.Pace.Begin();
        _rested = host.Time.GetTimestamp();
        foreach (var follower in stale)
        {
            var share = Math.Min(follower.Build.Context.Memory.Budget / 8, MostBytes) / stale.Count;
            await follower.BeginAsync(this, gaps, share, cancellationToken).ConfigureAwait(false);
        }
        while (stale.FindAll(each => each.Replay is not null) is [_, ..] folding)
        {
            foreach (var view in folding.Select(each => each.Replay!).GroupBy(replay => replay.IsByRecord))
                await ScanAsync([.. view], cancellationToken).ConfigureAwait(false);
            var afterScan = NewGaps();
            foreach (var follower in folding)
                await follower.FinishAsync(this, afterScan, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask ScanAsync(List<BuildReplay> replays, CancellationToken cancellationToken)
    {
        Job.Pace.Begin();
        _rested = host.Time.GetTimestamp();
        try
        {
            await ReplayScan.RunAsync(replays, isLast: false, PaceAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            replays.ForEach(replay => replay.Failure ??= e);
        }
    }

    /// <summary>Drops the builds that no runner refolds, and then has the sink get rid of the deleted bytes.</summary>
    private async ValueTask CleanAsync(ProjectionSet set, OpenProjections open, HashSet<ProjectionSet> unpurged, CancellationToken token)
    {
        var own = Followers.FindAll(each => each.Build.Context == open.Host.Context);
        if (own.Exists(each => each.HasChanged))
            unpurged.Add(set);
        try
        {
            if (open.Sink is IKeepsBuilds sink && (open.Sink is ISupervisedSink ? Owned.Contains(default) : Owned.Count > 0)
                && (hasOrders || own.Exists(each => each.Needed > 0)))
            {
                foreach (var kept in await ReviewAsync(sink, open, own, token).ConfigureAwait(false))
                {
                    unpurged.Add(set);
                    await sink.DropAsync(kept, token).ConfigureAwait(false);
                }
            }
            if (unpurged.Contains(set) && open.Sink is IPurgingStore store)
                await store.PurgeAsync(token).ConfigureAwait(false);
            unpurged.Remove(set);
        }
        catch (DaybookException e)
        {
            Findings.Add(ReadModelFinding.Of($"Removed data may be left in the read models' store. {e.Message}"));
        }
    }

    private async ValueTask<List<KeptBuild>> ReviewAsync(
        IKeepsBuilds sink, OpenProjections open, List<BuildFollower> own, CancellationToken token)
    {
        var builds = new EarlierBuilds(open, projections, await WithinPatienceAsync(sink.ListBuildsAsync, token).ConfigureAwait(false));
        if (hasOrders)
            await builds.ReviewVersionsAsync(build => own.Find(each => each.Build == build)?.Halt, token).ConfigureAwait(false);
        foreach (var follower in own)
            await builds.ReviewBuildsAsync(follower, register, token).ConfigureAwait(false);
        Findings.AddRange(builds.Findings);
        return builds.Droppable;
    }
}
