using System.Diagnostics;
using Daybook.Diagnostics;
using Daybook.Projections;

namespace Daybook.Core.Common;

/// <summary>
/// The traces and metrics of books, under the name <c>Daybook</c> (docs/operate/telemetry.md). The events of a command carry its trace, so
/// that what projections and reactions do belongs to it. Costs nothing while nobody listens.
/// </summary>
internal static class BookTelemetry
{
    public const string Name = "Daybook";

    /// <summary>What begins the activities.</summary>
    public static readonly SafeActivitySource Activities = new(Name);

    /// <summary>How many commands a batch of events refers to at most.</summary>
    private const int MostLinks = 32;

    private static readonly SafeMeter s_meter = new(Name);

    private static readonly SafeInstrument<double> s_takeovers = s_meter.CreateHistogram<double>(
        "daybook.takeover.duration", "s", "From the lease of a partition to its first answer.", advice: new()
        {
            HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 60, 120, 300, 600],
        });

    /// <summary>Begins the activity of a reaction to an event, as a part of the trace of the command that caused it.
    /// Null when nobody listens.</summary>
    public static SafeActivity? React(string reaction, RecordedEvent recorded) => Activities.HasListeners()
        ? Activities.StartActivity($"react {reaction}", ActivityKind.Consumer, recorded.Metadata.TraceParent,
            [new("daybook.event", recorded.Type)])
        : null;

    /// <summary>Begins the activity of a batch of events that a projection writes, with links to their commands.
    /// Null when nobody listens.</summary>
    public static SafeActivity? Project(ProjectionId projection, ProjectionBatch batch)
    {
        if (!Activities.HasListeners())
            return null;
        var links = batch.Events.Select(each => each.Recorded.Metadata.TraceParent).OfType<string>().Distinct().Take(MostLinks)
            .Select(LinkTo).OfType<ActivityLink>();
        return Activities.StartActivity(
            $"process {projection.Name}", ActivityKind.Consumer, parentId: null,
            [new("daybook.partition", batch.Partition.Value)], links);
    }

    /// <summary>Begins the activity of a partition that this process waits for and takes over; it has an event for each step.
    /// Null when nobody listens.</summary>
    public static SafeActivity? TakeOver(PartitionId partition) => Change("take over", partition);

    /// <summary>Begins the activity of a partition that this process releases. Null when nobody listens.</summary>
    public static SafeActivity? Release(PartitionId partition) => Change("release", partition);

    /// <summary>Null for an id that is not in the W3C format, such as the hierarchical one of an older service.</summary>
    private static ActivityLink? LinkTo(string parent) =>
        ActivityContext.TryParse(parent, null, out var context) ? new ActivityLink(context) : null;

    private static SafeActivity? Change(string what, PartitionId partition) => Activities.HasListeners()
        ? Activities.StartActivity($"{what} partition", ActivityKind.Internal, parentId: null,
            [new("daybook.partition", partition.Value)])
        : null;

    public static void TookOver(PartitionId partition, TimeSpan time) =>
        s_takeovers.Record(time.TotalSeconds, KeyValuePair.Create("daybook.partition", (object?)partition.Value));
}
