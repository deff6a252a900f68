namespace Daybook.Projections;

/// <summary>Applies the rule of <see cref="VersionPosition"/> to every partition that a read model depends on.</summary>
/// <param name="projection">The version that this process has.</param>
/// <param name="site">The place of this process.</param>
/// <param name="isShared">Whether all processes of the book use the same sink.</param>
internal sealed class ReadModelJudge(ProjectionId projection, ReadModelSite site, bool isShared)
{
    /// <summary>Judges by the runners of this process alone.</summary>
    public VersionLag? LagOf(Dictionary<PartitionId, ProjectionStatus> runs) =>
        runs.Count == 0 && (site.IsSpread || !site.ExpectsBook())
        ? null
        : VersionLag.WorstOf(PartitionsOf(runs, null).Select(each => new VersionPosition(each, null, runs.GetValueOrDefault(each)).Lag()));

    /// <summary>Judges the version's own read model.</summary>
    /// <param name="runs">The runners of this process.</param>
    /// <param name="now">The latest survey.</param>
    /// <param name="others">The survey from which the other versions count. A later one would make the target move.</param>
    /// <param name="isFirst">Whether this process has not read it yet.</param>
    public VersionLag? LagOf(
        Dictionary<PartitionId, ProjectionStatus> runs, VersionSurvey now, VersionSurvey others, bool isFirst) =>
        VersionLag.WorstOf(PartitionsOf(runs, now).Select(each => new VersionPosition(each, now.OwnOn(each), runs.GetValueOrDefault(each))
            .Lag(others, isFirst, site.Vacancies?.Find(projection.Name, each))));

    /// <summary>Judges the previous version, while readers see that instead.</summary>
    public VersionLag? BorrowedLagOf(VersionSurvey now) => VersionLag.WorstOf(
        from partition in PartitionsOf([], now)
        where now.SeenOn(partition)?.HasCaughtUp != true
        select new VersionLag(LagKind.Filling, partition, "is being built, and its previous version was never complete.", null));

    /// <summary>A silo with a sink of its own has the documents of its own partitions only.</summary>
    private IEnumerable<PartitionId> PartitionsOf(Dictionary<PartitionId, ProjectionStatus> runs, VersionSurvey? survey) =>
        site.IsSpread && !isShared && runs.Count > 0
            ? runs.Keys
            : Enumerable.Range(0, site.Partitions() ?? survey?.Partitions ?? 0).Select(number => new PartitionId(number));
}
