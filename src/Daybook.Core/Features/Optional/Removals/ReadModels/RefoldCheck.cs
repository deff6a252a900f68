using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Finds, on the owner of one partition, what would keep the read models from following a removal. It changes nothing.</summary>
/// <param name="host">The book.</param>
/// <param name="job">Refolds the read models of this process.</param>
/// <param name="partition">The partition. Each looks at its own journal, and the first one of a process also at the sinks.</param>
/// <param name="scope">The removal.</param>
/// <param name="findings">Gets the result.</param>
internal sealed class RefoldCheck(RemovalHost host, RefoldJob job, PartitionId partition, RemovalScope scope, IRemovalFindings findings)
{
    private const int ClaimPolls = 15;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    private readonly string[] _changes = RemovalImpact.ChangesOf(scope, host.Services.Models.Now);
    private readonly JournalGaps _gaps = new(host.Storage.Value!, job.Searched);

    /// <summary>The categories whose events must be whole; null for all.</summary>
    public static IReadOnlyList<string>? CategoriesOf(Refold refold, RemovalImpact impact) =>
        refold.NeedsAllEvents ? null : impact.Categories;

    public async ValueTask RunAsync(BookProjections projections, CancellationToken token)
    {
        foreach (var set in projections.Sets.Where(RefoldRound.HasReadModels))
        {
            await set.Models.Opening.TriedAsync(token).ConfigureAwait(false);
            if (set.Models.Opening.Value is not { } open)
            {
                findings.Blocks(RefoldErrors.NotOpen(set.Models.Opening.Why?.Message));
                continue;
            }
            foreach (var build in RefoldRound.BuildsOf(open))
                await CheckAsync(build, job.Followers.FirstOrDefault(each => each.Build == build), token).ConfigureAwait(false);
            if (open.Sink is IKeepsBuilds sink && AsksSink(isShared: open.Sink is ISupervisedSink))
                await TryAsync(() => CheckVersionsAsync(sink, open, projections, token)).ConfigureAwait(false);
        }
    }

    private bool AsksSink(bool isShared) =>
        partition == (isShared ? default : host.Partitions.Map.All.FirstOrDefault(host.Local.Router.Owns));

    private async ValueTask CheckAsync(HostedBuild build, BuildFollower? follower, CancellationToken cancellationToken)
    {
        var id = build.Writer.Projection;
        var impact = new RemovalImpact(EventAudience.In(build.Context, build.Name), host.Services.Models.Now);
        if (!_changes.Any(impact.IsAffectedBy))
            return;
        // The deletion of a tenant shows in its status what it waits for.
        if (build.Context.Book?.Pauses.WhyPaused(build.Name) is { } pause && (scope.Force || scope.Kind != RemovalKind.Tenant))
            findings.Blocks(RefoldErrors.Halted(id, pause));
        // The removal itself may cure what is parked or has failed, so only a forced one reports that.
        else if (scope.Force
            && follower?.FindingFor(new(default, scope, _changes, 0) { Number = long.MaxValue }) is { Text: not "" } known)
            findings.Blocks(known.Text);
        string[] refolded = [.. _changes.Where(impact.NeedsRefold)];
        if (refolded.Length == 0)
            return;
        if (build.Writer is not IRefoldWriter writer)
        {
            findings.Blocks(RefoldErrors.NoRefoldWriter(id, refolded));
            return;
        }
        job.Burst.Expect(scope);
        var refold = writer.NewRefold();
        if (await _gaps.FirstAsync(partition, CategoriesOf(refold, impact), cancellationToken).ConfigureAwait(false) is { } gap
            && await MayHavePassedAsync(writer, gap, cancellationToken).ConfigureAwait(false))
            findings.Blocks(RefoldErrors.LacksEvents(id, refolded, refold));
        if (AsksSink(RefoldRound.IsShared(build)))
            await TryAsync(CheckTablesAsync).ConfigureAwait(false);

        async ValueTask CheckTablesAsync()
        {
            if (await refold.FindObstacleAsync(cancellationToken).ConfigureAwait(false) is null)
                return;
            await AwaitFirstClaimAsync(writer, build.Context, cancellationToken).ConfigureAwait(false);
            if (await refold.FindObstacleAsync(cancellationToken).ConfigureAwait(false) is { } why)
                findings.Blocks(RefoldErrors.CannotRefold(id, refolded, why));
        }
    }

    /// <summary>A new projection creates its tables with its first claim, which may come after the book has opened. One that cannot
    /// start gets about ten seconds.</summary>
    private static async ValueTask AwaitFirstClaimAsync(IRefoldWriter writer, ProjectionRunnerContext context, CancellationToken token)
    {
        var time = context.Scheduler.RunningClock(context.Time);
        for (var poll = 1; poll <= ClaimPolls; poll++)
        {
            if ((await writer.ReadProgressAsync(token).ConfigureAwait(false)).Checkpoints.Count > 0)
                return;
            await context.Scheduler.DelayAsync(s_pauses.After(poll), time, token).ConfigureAwait(false);
        }
    }

    /// <summary>A build that is parked before the gap has nothing to lose.</summary>
    private async ValueTask<bool> MayHavePassedAsync(IRefoldWriter writer, JournalOffset gap, CancellationToken cancellationToken)
    {
        try
        {
            return (await writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false)).Checkpoints.GetValueOrDefault(partition) > gap;
        }
        catch (DaybookException)
        {
            return true;
        }
    }

    private async ValueTask CheckVersionsAsync(IKeepsBuilds sink, OpenProjections open, BookProjections all, CancellationToken token)
    {
        var builds = new EarlierBuilds(open, all, await sink.ListBuildsAsync(token).ConfigureAwait(false));
        await builds.ReviewVersionsAsync(static _ => null, token).ConfigureAwait(false);
        foreach (var (hold, text) in builds.Findings)
        {
            if (hold == ReadModelHold.Obstacle)
                findings.Blocks(text);
            else if (hold != ReadModelHold.Pending)
                findings.Remains(text);
        }
    }

    /// <summary>A removal waits for a sink that is down.</summary>
    private async ValueTask TryAsync(Func<ValueTask> check)
    {
        try
        {
            await check().ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code != ErrorCode.Closed)
        {
            if (scope.Force)
                findings.Blocks(RefoldErrors.NotOpen(e.Message));
        }
    }
}
