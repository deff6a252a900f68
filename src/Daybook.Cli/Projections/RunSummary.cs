using Daybook.Cli.Reports;

namespace Daybook.Cli.Projections;

/// <summary>Formats runs as one row for each name and build, followed by the partitions that are in trouble.</summary>
internal static class RunSummary
{
    public static IEnumerable<string> Of(IReadOnlyCollection<WatchedRun> runs)
    {
        var builds = runs.GroupBy(each => (each.Run.Name, each.Run.Version, each.Run.Build))
            .OrderBy(build => build.Key.Name, StringComparer.Ordinal).ThenBy(build => (build.Key.Version, build.Key.Build))
            .Select(build => build.OrderBy(each => each.Run.Partition).ToArray()).ToList();
        var table = Table.Of(builds,
            ("name", build => build[0].Run.Name), ("version", build => new Table.Identifier(build[0].Run.Version)),
            ("build", build => build[0].Run.Build),
            ("current", build => build[0].Run.IsCurrent ? "yes" : "no"), ("partitions", build => build.Length),
            ("lag", build => build.Sum(each => Math.Max(0, each.Run.Head - each.Run.Next))),
            ("skipped", build => build.Sum(each => each.Run.Skipped)), ("state", StateOf),
            ("order", build => build[0].Run.Order), ("reason", build => build[0].Run.OrderReason));
        var problems = builds.SelectMany(build => build.Where(each => each.IsInTrouble)
            .GroupBy(each => (each.State, each.Run.Error, HasEvent: each.FailsAt is not null)));
        return table.Concat(problems.SelectMany(same => Describe([.. same])));
    }

    private static string StateOf(WatchedRun[] build)
    {
        var worst = build.MaxBy(each => each.Urgency)!.State;
        var count = build.Count(each => each.State == worst);
        return count == build.Length ? worst : $"{worst} ({count} of {build.Length})";
    }

    /// <summary>The lines for partitions of one build that have the same problem.</summary>
    private static IEnumerable<string> Describe(WatchedRun[] same)
    {
        var (first, run) = (same[0], same[0].Run);
        var (name, build) = (run.Name, run.IsCurrent ? "" : $" v{run.Version} build {run.Build}");
        var partitions = $"{(same.Length == 1 ? "partition" : "partitions")} {string.Join(", ", same.Select(each => each.Run.Partition))}";
        var events = first.FailsAt is null ? "" : $" at {string.Join(", ", same.Select(each => each.FailsAt))}";
        yield return "";
        yield return $"{name}{build}, {partitions}: {first.State}{events}";
        if (run.Error is not null)
            yield return $"  {run.Error.ReplaceLineEndings(" ")}";
        if (first.IsPaused)
            yield return $"  To let it continue: daybook {(run.IsReaction ? "reactions" : "projections")} resume {name}";
        if (first.IsParked)
            yield return $"  After you fix the cause: daybook projections unpark {name}";
        if (first.FailsAt is not null)
            yield return $"  To skip the event: daybook projections skip {name} {first.FailsAt}";
    }
}
