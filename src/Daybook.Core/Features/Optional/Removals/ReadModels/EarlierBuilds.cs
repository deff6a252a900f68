using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Decides about the builds in one sink that are not the current ones of this process. No runner refolds those, so they go.
/// </summary>
/// <param name="open">The sink and its projections.</param>
/// <param name="projections">All projections of this process.</param>
/// <param name="all">The builds in the sink.</param>
internal sealed class EarlierBuilds(OpenProjections open, BookProjections projections, IReadOnlyList<KeptBuild> all)
{
    /// <summary>The builds that can be dropped.</summary>
    public List<KeptBuild> Droppable { get; } = [];

    /// <summary>What keeps the others.</summary>
    public List<ReadModelFinding> Findings { get; } = [];

    /// <summary>Looks at other versions and at projections that this process does not have. Any removal may affect those.</summary>
    /// <param name="haltOf">Returns why a current build applies no events.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask ReviewVersionsAsync(Func<HostedBuild, string?> haltOf, CancellationToken cancellationToken)
    {
        foreach (var name in all.Select(kept => kept.Projection.Name).Distinct().Where(IsUnknown))
            Findings.Add(new(ReadModelHold.Remains, $"This program does not have the projection '{name}', so its read model stays as " +
                "it is. It follows the removal when the projection runs again. Otherwise drop it."));
        foreach (var kept in all)
        {
            if (CurrentOf(kept) is not { } current || current.Writer.Projection == kept.Projection)
                continue;
            if (kept.OwnTables is [_, ..] tables)
                Block($"Version {kept.Projection.Version} of projection '{current.Name}' still has rows in {string.Join(", ", tables)}. " +
                    "Drop or empty those tables.");
            else if (kept.OwnTables is not null)
                continue;
            else if (kept.MayBeRunning)
                Findings.Add(new(ReadModelHold.MayBeRunning, $"Version {kept.Projection.Version} of projection '{current.Name}' is kept " +
                    "if another process still runs it. The removal does not wait until that process has refolded it."));
            else if (kept.Use != BuildUse.Shown)
                await DropUnlessNeededAsync(kept, current, cancellationToken).ConfigureAwait(false);
            else if (all.Any(own => own.Projection == current.Writer.Projection && own.Use == BuildUse.Filling))
                Findings.Add(ReadModelFinding.Of(haltOf(current)));
            else
                Block($"Readers see version {kept.Projection.Version} of projection '{current.Name}', which no process runs. Switch them " +
                    $"with 'daybook projections switch {current.Name}'.");
        }
    }

    /// <summary>Looks at the other builds of a running version. One that is being filled is refolded once it is current.</summary>
    public async ValueTask ReviewBuildsAsync(BuildFollower follower, RemovalRegister register, CancellationToken cancellationToken)
    {
        var writer = follower.Build.Writer;
        foreach (var kept in all.Where(kept => kept.Projection == writer.Projection && kept.Number != writer.Build))
        {
            var isStale = register.FollowedBy(kept.Projection, kept.Number, kept.LastRemoval) < follower.Needed;
            if (kept.Use != BuildUse.Unused && (isStale || follower.IsStale))
                Findings.Add(ReadModelFinding.Of(kept.Error is null ? null : RefoldErrors.Halted(kept.Projection, kept.Error)));
            else if (isStale)
                await DropUnlessNeededAsync(kept, follower.Build, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsUnknown(string name) => name != TimerTable.Name && !projections.MayHave(name);

    private HostedBuild? CurrentOf(KeptBuild kept) =>
        open.Gates.ContainsKey(kept.Projection.Name) ? open.Host.CurrentBuild(kept.Projection.Name) : null;

    private void Block(string why) => Findings.Add(new(ReadModelHold.Obstacle, why));

    private async ValueTask DropUnlessNeededAsync(KeptBuild kept, HostedBuild current, CancellationToken cancellationToken)
    {
        if (await LacksEventsAsync(current.Writer.Projection, current.Writer.Build, current, cancellationToken).ConfigureAwait(false)
            && !await LacksEventsAsync(kept.Projection, kept.Number, current, cancellationToken).ConfigureAwait(false))
        {
            Block($"Build {kept.Number} of version {kept.Projection.Version} is the only complete copy of projection '{current.Name}', " +
                "and cannot be refolded. Copy what you need of it, and drop it.");
            return;
        }
        Droppable.Add(kept);
    }

    private async ValueTask<bool> LacksEventsAsync(ProjectionId projection, int build, HostedBuild current, CancellationToken token)
    {
        var coordinator = projections.Progress.Storage.Coordinator;
        var records = await Task.WhenAll(current.Index.Map.All.Select(partition =>
            new IncompleteRecord(coordinator, partition).ReadAsync(projection, token).AsTask())).ConfigureAwait(false);
        return Array.Exists(records, record => record.Includes(build));
    }
}
