using System.Diagnostics.Metrics;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>What the meter of subscriptions shows.</summary>
public sealed class MetricsTests
{
    [Fact]
    public void Handled_events_are_counted_and_the_lag_is_measured() => SharedBook.Run(async shared =>
    {
        var (handled, refused, lags) = (0L, 0L, new Dictionary<int, long>());
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == "Daybook" && instrument.Name.StartsWith("daybook.subscription.", StringComparison.Ordinal))
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            var known = new Dictionary<string, object?>(tags.ToArray());
            if (!Equals(known["daybook.subscription"], "metered"))
                return; // of another test
            if (instrument.Name == "daybook.subscription.lag")
                lags[(int)known["daybook.partition"]!] = value;
            else if ((bool)known["daybook.refused"]!)
                refused += value;
            else
                handled += value;
        });
        listener.Start();
        await shared.FillAsync(100);
        var (taken, lag) = (0, 0L);
        await foreach (var next in shared.Owner.Streams.SubscribeAsync("metered"))
        {
            Assert.NotNull(next.Recorded);
            if (++taken == 1)
                next.Nack("Not now.");
            if (taken == 11)
            {
                await shared.WaitAsync(11);
                lag = lags.Values.Sum();
            }
            if (taken == 12)
                break;
        }
        Assert.Equal((10, 1), (handled, refused));
        Assert.Equal(SharedBook.Partitions, lags.Count);
        Assert.All(lags.Values, left => Assert.Equal(0, left));
        Assert.InRange(lag, 90, 200); // snapshots and recovery points are records, too
    }, seeds: 3);
}
