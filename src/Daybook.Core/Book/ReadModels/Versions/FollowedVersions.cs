using Daybook.Projections;

namespace Daybook;

/// <summary>The choice of a client. It runs no projection, so it reads whichever code the silos run under the declared version.</summary>
internal sealed class FollowedVersions(IReadOnlyList<VersionCheckpoint> stored) : IVersionChoice
{
    private readonly Dictionary<string, ProjectionId> _declared = [];

    public static async ValueTask<FollowedVersions> ReadAsync(IVersionedSink sink, IEnumerable<string> names, CancellationToken token)
    {
        try
        {
            return new(await sink.ReadVersionsAsync([.. names.Select(name => new ProjectionId(name, 1))], isBackground: false, token)
                .ConfigureAwait(false));
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return new([]); // the first query notices if the declared version is not the running one
        }
    }

    /// <summary>Prefers a version that runs, then one that is complete, then the furthest.</summary>
    public ProjectionId Choose(Type projection, bool canRebuild)
    {
        var declared = ProjectionId.Of(projection);
        _declared[declared.Name] = declared;
        return stored.Where(each => ComputedProjections.IsVersionOf(each.Projection, declared)).GroupBy(each => each.Projection)
            .MaxBy(each => (each.Any(VersionSurvey.IsRunning), each.All(one => one.HasCaughtUp), each.Sum(one => one.Next.Value)))
            ?.Key ?? declared;
    }

    public async ValueTask<bool> HasMovedAsync(ReadModelGate? gate, CancellationToken cancellationToken)
    {
        if (gate?.Sampler is not { } sampler || !_declared.TryGetValue(gate.Projection.Name, out var declared))
            return false;
        try
        {
            var survey = await sampler.RecentAsync(cancellationToken).ConfigureAwait(false);
            return !survey.IsAnnounced && survey.Running.Any(each => ComputedProjections.IsVersionOf(each, declared));
        }
        catch (DaybookException)
        {
            return false; // the caller meets the same failure, and may be a reply that must not fail
        }
    }
}
