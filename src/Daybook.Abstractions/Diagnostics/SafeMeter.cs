using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;

#pragma warning disable RS0030 // what is banned elsewhere is wrapped here

namespace Daybook.Diagnostics;

/// <summary>
/// A meter whose listeners cannot fail the measured work. Listeners also run when an instrument is created, where an error would break the
/// declaring type for the life of the process. Such an instrument records nothing.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A meter lives as long as the process.")]
internal sealed class SafeMeter(string meterName)
{
    private readonly Meter _meter = new(meterName);

    public SafeInstrument<T> CreateCounter<T>(string name, string? unit = null, string? description = null)
        where T : struct => new(Publish(meter => meter.CreateCounter<T>(name, unit, description)));

    public SafeInstrument<T> CreateUpDownCounter<T>(string name)
        where T : struct => new(Publish(meter => meter.CreateUpDownCounter<T>(name)));

    public SafeInstrument<T> CreateGauge<T>(string name, string description)
        where T : struct => new(Publish(meter => meter.CreateGauge<T>(name, null, description)));

    public SafeInstrument<T> CreateHistogram<T>(string name, string unit, string? description = null, InstrumentAdvice<T>? advice = null)
        where T : struct => new(Publish(meter => meter.CreateHistogram(name, unit, description, null, advice)));

    /// <summary>Creates an instrument. Use it directly for observable ones, which listeners read on their own threads.</summary>
    /// <returns>Null if a listener threw.</returns>
    public Instrument? Publish(Func<Meter, Instrument> create)
    {
        try
        {
            return create(_meter);
        }
        catch (Exception)
        {
            return null;
        }
    }
}

/// <summary>Drops a measurement whose listener throws.</summary>
internal sealed class SafeInstrument<T>(Instrument? instrument)
    where T : struct
{
    public bool Enabled => instrument is { Enabled: true };

    /// <summary>Records a value, or adds it to a counter.</summary>
    public void Record(T value, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (!Enabled)
            return;
        try
        {
            if (instrument is Histogram<T> histogram)
                histogram.Record(value, tags);
            else if (instrument is Counter<T> counter)
                counter.Add(value, tags);
            else if (instrument is UpDownCounter<T> level)
                level.Add(value, tags);
            else
                ((Gauge<T>)instrument!).Record(value, tags);
        }
        catch (Exception)
        {
            // Instruments belong to the process, so there is no log to report it to.
        }
    }
}
