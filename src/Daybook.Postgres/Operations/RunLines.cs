using System.Globalization;
using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Operations;

/// <summary>Formats the runs of a build: a line for each partition, but one line for a fault that several share.</summary>
internal static class RunLines
{
    /// <param name="build">The build.</param>
    /// <param name="successor">The version that readers have switched to from this build's; null if they have not.</param>
    /// <param name="runs">Its runs, by partition.</param>
    internal static IEnumerable<string> Of(BuildKey build, int? successor, List<RunRow> runs)
    {
        var isReplaced = successor is not null && runs.TrueForAll(r => r.IsSilent);
        foreach (var fault in runs.GroupBy(FaultOf))
        {
            RunRow[] same = [.. fault];
            yield return same.Length == 1
                ? $"  partition {same[0].Partition}: {At(same[0])}{Rest(same)}"
                : $"  partitions {string.Join(", ", same.Select(r => r.Partition))}: {same[0].State}{Rest(same)}";
            foreach (var line in Trouble(build, same, isReplaced))
                yield return $"    {line}";
        }
        if (isReplaced)
            yield return $"    Version {successor} has replaced it. To remove it: projections drop " +
                $"{build.Projection.Name} --version {build.Projection.Version}";
    }

    /// <summary>A key that is equal for runs that share a line.</summary>
    private static (PartitionId Partition, string? State, string? Error, bool IsSilent) FaultOf(RunRow run) =>
        run.Error is null || run.ParkedAt is not null ? (run.Partition, null, null, false) : (default, run.State, run.Error, run.IsSilent);

    private static string At(RunRow run) =>
        string.Create(CultureInfo.InvariantCulture, $"{run.State ?? "not started"} at {run.Checkpoint:N0} of {run.Head:N0}");

    private static string Rest(RunRow[] same)
    {
        var (run, text) = (same[0], "");
        if (run.IsSilent)
            text += run.Node is null ? "; no node runs it"
                : string.Create(CultureInfo.InvariantCulture, $"; {run.Node}, which ran it, last reported {run.Age:F0} s ago");
        if (same.Sum(r => r.Skipped) is > 0 and var skipped)
            text += $"; {skipped} events skipped";
        return text;
    }

    private static IEnumerable<string> Trouble(BuildKey build, RunRow[] same, bool isReplaced)
    {
        var run = same[0];
        if (run.Error is not null)
            yield return run.Error.ReplaceLineEndings(" ");
        var isRetrying = run is { IsRetrying: true, ParkedAt: not null };
        if (!isRetrying && (!run.IsParked || isReplaced))
            yield break;
        if (run.ParkedAt is not null)
            yield return $"Event: {run.ParkedEvent}";
        yield return isRetrying ? $"To skip it: projections skip {build.Projection.Name} {run.Position}" : Advice(build, same);
    }

    private static string Advice(BuildKey build, RunRow[] same)
    {
        var (run, which) = (same[0], build.Number == 1 ? "" : $" --build {build.Number}");
        var retry = same.Length == 1 ? $"projections retry {build.Projection.Name} {run.Partition}{which}"
            : $"projections unpark {build.Projection.Name}";
        return run.ParkedAt is null
            ? $"Cure the cause, then: {retry}"
            : $"Fix the cause, then run: {retry}; or skip the event: projections skip {build.Projection.Name} {run.Position}{which}";
    }
}
