using System.Diagnostics.Metrics;

namespace Daybook.Dashboard.History;

/// <summary>
/// Remembers the metric <c>daybook.command.duration</c> while no page is open, so that the charts are filled on arrival. Any listener
/// slows a process at full load, so this one pauses when the process is busy.
/// </summary>
internal sealed class CommandHistory : IDisposable
{
    public const int KeptSeconds = 180;
    public const int BusyRate = 5000;
    public const int PauseSeconds = 10;
    public const int MaxRejections = 50;

    private readonly Lock _lock = new();
    private readonly Queue<double[]?> _seconds = new();
    private readonly SecondTally _tally = new();
    private readonly Dictionary<(string Command, string Outcome), RejectionRow> _rejections = [];
    private readonly TimeProvider _time;
    private readonly string? _book;
    private readonly ITimer _resuming;
    private MeterListener? _listener;
    private long _second;
    private long _measuredFrom;
    private bool _hasPaused;
    private bool _isDisposed;

    /// <param name="time">The clock.</param>
    /// <param name="book">The service key of the book; null for none.</param>
    public CommandHistory(TimeProvider time, string? book)
    {
        (_time, _book) = (time, book);
        _second = Now;
        _resuming = time.CreateTimer(_ => Listen(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Listen();
    }

    private long Now => _time.GetTimestamp() / _time.TimestampFrequency;

    public HistoryReport Read()
    {
        lock (_lock)
        {
            CloseSeconds();
            return new HistoryReport([.. _seconds], [.. _rejections.Values.OrderByDescending(rejection => rejection.Last)], _hasPaused);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            StopListening();
            _resuming.Dispose();
        }
    }

    private void Listen()
    {
        lock (_lock)
        {
            if (_isDisposed)
                return;
            _measuredFrom = _hasPaused ? Now + 1 : Now; // a pause covers part of this second
            _listener = new MeterListener
            {
                InstrumentPublished = (instrument, listener) =>
                {
                    if (instrument is { Name: "daybook.command.duration", Meter.Name: "Daybook" })
                        listener.EnableMeasurementEvents(instrument);
                },
            };
            _listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) => Add(seconds, tags));
            _listener.Start();
        }
    }

    private void StopListening()
    {
        _listener?.Dispose();
        (_listener, _measuredFrom) = (null, long.MaxValue);
    }

    private void Add(double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (Tag(tags, "daybook.book") != _book)
            return;
        var outcome = Tag(tags, "daybook.outcome") ?? "";
        lock (_lock)
        {
            if (_listener is null)
                return;
            CloseSeconds();
            _tally.Add(outcome, seconds * 1000);
            if (outcome != "accepted")
                AddRejection(Tag(tags, "daybook.command") ?? "", outcome);
            if (_tally.Count <= BusyRate)
                return;
            _hasPaused = true;
            StopListening();
            _resuming.Change(TimeSpan.FromSeconds(PauseSeconds), Timeout.InfiniteTimeSpan);
        }
    }

    private void AddRejection(string command, string outcome)
    {
        var count = _rejections.GetValueOrDefault((command, outcome))?.Count ?? 0;
        if (count == 0 && _rejections.Count == MaxRejections)
            _rejections.Remove(_rejections.MinBy(rejection => rejection.Value.Last).Key);
        _rejections[(command, outcome)] = new RejectionRow(command, outcome, count + 1, _time.GetUtcNow());
    }

    private void CloseSeconds()
    {
        // After a long silence, only the open second and those that are kept need closing.
        for (var now = Now; _second < now; _second = Math.Max(_second + 1, now - KeptSeconds))
        {
            var closed = _tally.Close();
            _seconds.Enqueue(_second >= _measuredFrom ? closed : null);
            if (_seconds.Count > KeptSeconds)
                _seconds.Dequeue();
        }
    }

    private static string? Tag(ReadOnlySpan<KeyValuePair<string, object?>> tags, string name)
    {
        foreach (var (key, value) in tags)
        {
            if (key == name)
                return value as string;
        }
        return null;
    }
}
