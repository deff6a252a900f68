using Daybook.Coordination;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Sums up a whole book. The dashboard polls this every second.</summary>
internal static class Overview
{
    private const int MostTroubles = 50;
    private const int MeasuredSeconds = 10;

    public static Query<OverviewReport> Summary { get; } =
        Query.OfRunningBook("api/overview", OverviewJson.Default.OverviewReport, SummarizeAsync);

    private static async Task<OverviewReport> SummarizeAsync(RunningBook book, QueryArguments _, CancellationToken cancellationToken)
    {
        var (seconds, commands) = book.Meter.Read();
        var report = Of(await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false), seconds, commands);
        return report with { OtherLetters = await book.OtherLetters.ReadAsync(cancellationToken).ConfigureAwait(false) };
    }

    private static OverviewReport Of(BookLook look, CommandRate[] seconds, IReadOnlyDictionary<string, CommandRate> commands)
    {
        var halts = OverviewCards.HaltsOf(look);
        var troubles = OverviewCards.TroublesOf(look);
        return new(
            look.At, RunningProcess.Here.Name, [.. troubles.Take(MostTroubles)], halts.Count + troubles.Count,
            ProcessesOf(look), TotalsOf(look), ProjectionsOf(look), [.. halts.Take(MostTroubles)],
            Array.ConvertAll(seconds, second => new[] { second.Accepted, second.Refused, second.Failed, second.Median, second.P99 }),
            [.. commands.Select(command => RateOf(command.Key, command.Value)).Where(command => command.Rate > 0)
                .OrderByDescending(command => command.Rate)],
            new DistributionReport(look.Placement.ToString(), look.Load.Total, look.Load.Busiest, look.Load.Length.TotalSeconds));
    }

    private static ProcessReport[] ProcessesOf(BookLook look) =>
    [
        .. look.Report.Partitions.Where(partition => partition.OwnedBy is not null).GroupBy(partition => partition.OwnedBy!)
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => new ProcessReport(group.Key, group.Count(), look.Recorded(group))),
    ];

    private static PartitionTotals TotalsOf(BookLook look)
    {
        var partitions = look.Report.Partitions;
        return new PartitionTotals(
            partitions.Count, partitions.Count(partition => partition.OwnedBy is not null),
            partitions.Sum(partition => partition.Head?.Value ?? 0), look.Recorded(partitions),
            partitions.Max(partition => partition.InDoubtFor).TotalSeconds, partitions.Max(partition => partition.StalledFor).TotalSeconds,
            partitions.Sum(partition => partition.LockWaits));
    }

    private static ProjectionReport[] ProjectionsOf(BookLook look)
    {
        var before = look.Before?.Report.Projections.ToLookup(BuildOf);
        return [.. look.Report.Projections.GroupBy(BuildOf).Select(group => ProjectionOf(look, group.ToList(), before?[group.Key]))];
    }

    private static ProjectionReport ProjectionOf(BookLook look, List<ProjectionStatus> builds, IEnumerable<ProjectionStatus>? before)
    {
        var first = builds[0];
        return new ProjectionReport(
            first.Projection.PlainName, first.Projection.IsReaction ? "reaction" : "projection", first.Projection.Version, first.Build,
            first.IsCurrent,
            builds.MaxBy(status => Urgency(status.State))!.State.ToString(), builds.Count, builds.Sum(status => status.Lag),
            look.PerSecond(_ => Math.Max(0,
                builds.Sum(status => status.Checkpoint.Value) - before!.Sum(status => status.Checkpoint.Value))),
            builds.Sum(status => status.Skipped), builds.Sum(status => status.DeadLetters),
            first.OrderReason is null ? null : first.Order.ToString(), first.OrderReason);
    }

    private static CommandReport RateOf(string name, CommandRate rate) => new(
        name, (rate.Accepted + rate.Refused + rate.Failed) / (double)MeasuredSeconds, rate.Refused / (double)MeasuredSeconds,
        rate.Failed / (double)MeasuredSeconds,
        rate.Median, rate.P99);

    private static (ProjectionId Projection, int Build) BuildOf(ProjectionStatus status) => (status.Projection, status.Build);

    private static int Urgency(ProjectionState state) => state switch
    {
        ProjectionState.Parked => 6,
        ProjectionState.Stopped => 5,
        ProjectionState.Retrying => 4,
        ProjectionState.Paused => 3,
        ProjectionState.Starting => 2,
        ProjectionState.CatchingUp => 1,
        _ => 0,
    };
}
