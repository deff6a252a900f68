using System.Diagnostics;
using Daybook.Diagnostics;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Telemetry;

/// <summary>The client's telemetry: traces and metrics under the name <c>Daybook.ZooKeeper</c>.</summary>
internal static class ZooKeeperTelemetry
{
    public const string Name = "Daybook.ZooKeeper";

    private static readonly SafeMeter s_meter = new(Name);

    private static readonly SafeActivitySource s_activities = new(Name);

    /// <summary>The span of a request; null when nobody listens.</summary>
    public static SpanPlan? Request(OpCode operation, string? path, CancellationToken cancellationToken) => s_activities.HasListeners()
        ? new(s_activities, $"zookeeper {operation}", ActivityKind.Client)
        {
            Tags = [new("zookeeper.path", path)], Stopping = cancellationToken,
        }
        : null;

    /// <summary>From handing a request over to its reply, in seconds.</summary>
    public static SafeInstrument<double> RequestDuration { get; } = s_meter.CreateHistogram<double>(
        "zookeeper.client.request.duration", "s", advice: new()
        {
            HistogramBucketBoundaries =
                [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
        });

    public static SafeInstrument<int> Outstanding { get; } = s_meter.CreateUpDownCounter<int>("zookeeper.client.requests.outstanding");

    public static SafeInstrument<long> Reconnects { get; } = s_meter.CreateCounter<long>("zookeeper.client.reconnects");

    public static SafeInstrument<long> Expiries { get; } = s_meter.CreateCounter<long>("zookeeper.client.expiries");
}
