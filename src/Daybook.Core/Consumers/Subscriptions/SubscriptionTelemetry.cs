using Daybook.Core.Common;
using Daybook.Diagnostics;

namespace Daybook.Core.Consumers;

/// <summary>The metrics of named subscriptions, under the name <c>Daybook</c>.</summary>
internal static class SubscriptionTelemetry
{
    private static readonly SafeMeter s_meter = new(BookTelemetry.Name);

    private static readonly SafeInstrument<long> s_events = s_meter.CreateCounter<long>(
        "daybook.subscription.events", description: "Events that were handled, by subscription and by whether they were refused.");

    private static readonly SafeInstrument<long> s_lag = s_meter.CreateGauge<long>(
        "daybook.subscription.lag", description: "Records after the last one that is done, by subscription and partition.");

    /// <summary>False when nobody wants to know.</summary>
    public static bool IsLagWanted => s_lag.Enabled;

    public static void Count(string subscription, DeliveredEvent handled)
    {
        if (s_events.Enabled)
            s_events.Record(1, new("daybook.subscription", subscription), new("daybook.refused", handled.Refusal is not null));
    }

    public static void Lag(string subscription, PartitionId partition, long records) =>
        s_lag.Record(records, new("daybook.subscription", subscription), new("daybook.partition", partition.Value));
}
