using System.Diagnostics;
using Daybook.Diagnostics;
using Daybook.Projections;

namespace Daybook.Core.Common;

/// <summary>
/// The traces and metrics of books, under the name <c>Daybook</c> (docs/operate/telemetry.md). The events of a command carry its trace, so
/// that what projections and reactions do belongs to it. While nobody listens, the plans of spans are null and cost nothing.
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

    /// <summary>A command, from its sending to its outcome.</summary>
    public static SpanPlan? Send(string command, CommandId id) => Activities.HasListeners()
        ? Messaging("send", command, ActivityKind.Client, [new("messaging.message.id", id.ToString())])
        : null;

    /// <summary>One attempt of a reaction, in the trace of the command that caused its event.</summary>
    public static SpanPlan? React(string reaction, RecordedEvent recorded, int attempt, CancellationToken stopping) =>
        Activities.HasListeners()
            ? Messaging("react", reaction, ActivityKind.Consumer, [new("daybook.event", recorded.Type), new("daybook.attempt", attempt)])
                with { Parent = recorded.Metadata.TraceParent, Stopping = stopping }
            : null;

    /// <summary>One attempt to send the command of a timer.</summary>
    public static SpanPlan Fire(string commandType, Guid id, string? parent, string? link, CancellationToken stopping) =>
        Messaging("fire", ShortNameOf(commandType), ActivityKind.Consumer, [new("messaging.message.id", new CommandId(id).ToString())])
            with { Parent = parent, Links = LinksTo([link]), Stopping = stopping };

    /// <summary>A step of the relay for a queued command. It continues the stored trace even if nobody listens; null without one.</summary>
    public static SpanPlan? Outbox(string operation, Guid id, string? parent, CancellationToken stopping) => parent is null ? null
        : Messaging(operation, "outbox", ActivityKind.Consumer, [new("messaging.message.id", new CommandId(id).ToString())])
            with { Parent = parent, Stopping = stopping };

    /// <summary>A batch of events that a projection writes.</summary>
    public static SpanPlan? Project(ProjectionId projection, ProjectionBatch batch, CancellationToken stopping) => Activities.HasListeners()
        ? Batch("process", projection.Name, ActivityKind.Consumer, batch.Partition, batch.Events.Select(each => each.Recorded))
            with { Stopping = stopping }
        : null;

    /// <summary>A batch of events that an outlet hands to its broker.</summary>
    public static SpanPlan? Publish(string outlet, PartitionId partition, IEnumerable<RecordedEvent> events, CancellationToken stopping) =>
        Activities.HasListeners() ? Batch("publish", outlet, ActivityKind.Client, partition, events) with { Stopping = stopping } : null;

    /// <summary>A partition that this process waits for and takes over; it has an event for each step.</summary>
    public static SpanPlan? TakeOver(PartitionId partition, CancellationToken stopping) =>
        Activities.HasListeners() ? Change("take over", partition) with { Stopping = stopping } : null;

    /// <summary>A partition that this process releases.</summary>
    public static SpanPlan? Release(PartitionId partition) => Activities.HasListeners() ? Change("release", partition) : null;

    /// <summary>The name of a command's type without its namespace and outer types, as <c>Type.Name</c> has it.</summary>
    public static string ShortNameOf(string commandType) => commandType[(commandType.AsSpan().LastIndexOfAny('.', '+') + 1)..];

    /// <summary>Has the name and the tags that OpenTelemetry's conventions for messaging require.</summary>
    private static SpanPlan Messaging(string operation, string destination, ActivityKind kind, KeyValuePair<string, object?>[] tags) =>
        new(Activities, $"{operation} {destination}", kind)
        {
            Tags =
            [
                new("messaging.system", "daybook"), new("messaging.operation.name", operation),
                new("messaging.operation.type", kind == ActivityKind.Consumer ? "process" : "send"),
                new("messaging.destination.name", destination), .. tags,
            ],
        };

    /// <summary>A batch has many causes, so it has links to them and no parent.</summary>
    private static SpanPlan Batch(
        string operation, string destination, ActivityKind kind, PartitionId partition, IEnumerable<RecordedEvent> events)
    {
        string?[] traces = [.. events.Select(recorded => recorded.Metadata.TraceParent)];
        var plan = Messaging(
            operation, destination, kind, [new("daybook.partition", partition.Value), new("messaging.batch.message_count", traces.Length)]);
        return plan with { IsRoot = true, Links = LinksTo(traces) };
    }

    private static ActivityLink[] LinksTo(string?[] traces) =>
        [.. traces.OfType<string>().Distinct().Take(MostLinks).Select(LinkTo).OfType<ActivityLink>()];

    /// <summary>Null for an id that is not in the W3C format, such as the hierarchical one of an older service.</summary>
    private static ActivityLink? LinkTo(string parent) =>
        ActivityContext.TryParse(parent, traceState: null, isRemote: true, out var context) ? new ActivityLink(context) : null;

    private static SpanPlan Change(string what, PartitionId partition) =>
        new(Activities, $"{what} partition", ActivityKind.Internal) { IsRoot = true, Tags = [new("daybook.partition", partition.Value)] };

    public static void TookOver(PartitionId partition, TimeSpan time) =>
        s_takeovers.Record(time.TotalSeconds, KeyValuePair.Create("daybook.partition", (object?)partition.Value));
}
