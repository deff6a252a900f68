using System.Diagnostics.Metrics;
using Daybook.Core.Common;

namespace Daybook.Core.Operations;

/// <summary>
/// Listens to the metric <c>daybook.command.duration</c> of this process while somebody looks at the dashboard, and ends a while after
/// that: commands are a little faster when nobody measures them.
/// </summary>
internal sealed class CommandMeter : IDisposable
{
    public const int Seconds = 180;

    private static readonly TimeSpan s_unwatched = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly string? _book;
    private readonly ITimer _ending;
    private readonly Dictionary<string, CommandRates> _byName = new(StringComparer.Ordinal);
    private CommandRates _all = new(Seconds + 1);
    private MeterListener? _listener;
    private long _since;

    /// <param name="time">The clock.</param>
    /// <param name="book">The key of the book; null for the one without.</param>
    public CommandMeter(TimeProvider time, string? book)
    {
        (_time, _book) = (time, book);
        _ending = time.CreateTimer(_ => Stop(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private long Now => _time.GetTimestamp() / _time.TimestampFrequency;

    /// <summary>The last seconds, as far as they were measured, and the commands of the last ten by name.
    /// Goes on listening for a minute.</summary>
    public (CommandRate[] Seconds, IReadOnlyDictionary<string, CommandRate> ByName) Read()
    {
        lock (_lock)
        {
            if (_listener is null)
                Start();
            _ending.Change(s_unwatched, Timeout.InfiniteTimeSpan);
            var now = Now;
            return (_all.Until(now, (int)Math.Clamp(now - _since, 0, Seconds)),
                _byName.ToDictionary(each => each.Key, each => each.Value.Sum(now - 10, now - 1)));
        }
    }

    public void Dispose()
    {
        Stop();
        _ending.Dispose();
    }

    private void Start()
    {
        _since = Now + 1; // the first whole second
        _listener = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == BookTelemetry.Name && instrument.Name == "daybook.command.duration")
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        _listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) => Add(seconds, tags));
        _listener.Start();
    }

    private void Stop()
    {
        lock (_lock)
        {
            _listener?.Dispose();
            _listener = null;
            _byName.Clear();
            _all = new(Seconds + 1);
        }
    }

    private void Add(double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var (name, outcome, book) = ("", default(string), default(string));
        foreach (var (key, value) in tags)
        {
            if (key == "daybook.command")
                name = value as string ?? "";
            else if (key == "daybook.outcome")
                outcome = value as string;
            else if (key == "daybook.book")
                book = value as string;
        }
        if (book != _book)
            return;
        lock (_lock)
        {
            var now = Now;
            _all.Add(now, outcome, seconds * 1000);
            if (!_byName.TryGetValue(name, out var rates))
                _byName[name] = rates = new CommandRates(12);
            rates.Add(now, outcome, seconds * 1000);
        }
    }
}
