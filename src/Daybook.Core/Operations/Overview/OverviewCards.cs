using System.Text.RegularExpressions;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Turns what is wrong on each partition into one entry for each failure.</summary>
internal static partial class OverviewCards
{
    [GeneratedRegex(@"(?<=\bpartition )\d+$")]
    private static partial Regex PartitionNumber { get; }

    [GeneratedRegex(@"\d+")]
    private static partial Regex Figure { get; }

    /// <summary>An ordered build reports its one failure on every partition, and so does any consumer whose sink is down. After a
    /// rebuild, two builds meet the same event.</summary>
    public static List<HaltReport> HaltsOf(BookLook look) =>
    [
        .. Halted(look).GroupBy(status => (status.Projection, status.State, status.IsIncomplete ? null : status.Problem))
            .SelectMany(same => HaltsOf([.. same.OrderByDescending(status => status.IsCurrent).DistinctBy(status => status.Partition)])),
    ];

    /// <summary>All other troubles. Those that differ only in their partition and their figures are one.</summary>
    public static List<Trouble> TroublesOf(BookLook look)
    {
        var halted = Halted(look).Select(KeyOf).ToHashSet();
        return
        [
            .. from each in look.Troubles
               where !halted.Contains(each.Key)
               let trouble = new Trouble(each.Key, $"{each.Value}")
               group trouble by (PartitionNumber.Replace(trouble.What, ""), Figure.Replace(trouble.Why, "")) into same
               select same.First() with { OtherPartitions = same.Count() - 1 },
        ];
    }

    private static IEnumerable<ProjectionStatus> Halted(BookLook look) => look.Report.Projections.Where(status =>
        (status.State is ProjectionState.Parked or ProjectionState.Stopped || status.IsOverdue || status.IsIncomplete
            || status.IsOutOfOrder)
        && look.Troubles.ContainsKey(KeyOf(status)));

    private static string KeyOf(ProjectionStatus status) => $"{status.Projection.Name} on partition {status.Partition}";

    private static RecordedEvent? EventOf(ProjectionStatus status) => status.ParkedAt ?? status.RetryingAt;

    /// <summary>Errors that a removal has cleared are all alike, but each event needs its own decision.</summary>
    private static IEnumerable<HaltReport> HaltsOf(List<ProjectionStatus> same)
    {
        var atEvents = same.FindAll(status => EventOf(status)?.Position.Partition == status.Partition);
        return atEvents.Count > 1
            ? atEvents.Select(status => HaltOf(status, 0))
            : [HaltOf(atEvents.FirstOrDefault() ?? same[0], same.Count - 1)];
    }

    private static HaltReport HaltOf(ProjectionStatus status, int otherPartitions)
    {
        var at = EventOf(status);
        return new HaltReport(
            status.Projection.Name, status.Projection.PlainName, status.Build, status.State.ToString(), status.Partition.Value,
            at?.Position.Offset.Value, at?.Stream.Value, at?.Version.Value, at?.Type, status.Problem, status.FailedAttempts)
        {
            IsIncomplete = status.IsIncomplete,
            IsOutOfOrder = status is { IsOutOfOrder: true, Error: null },
            OtherPartitions = otherPartitions,
        };
    }
}
