using System.Collections.Concurrent;
using System.Diagnostics;

namespace Daybook.Servers;

/// <summary>Collects the spans of all books in the process, so its tests must run alone. It samples as OpenTelemetry does by default: a
/// span follows its parent.</summary>
public sealed class RecordedSpans : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public RecordedSpans()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Daybook",
            Sample = (ref options) => options.Parent == default || options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public IReadOnlyList<Activity> All => [.. _ended];

    /// <summary>Runs work in a trace, as a web server does, and returns the span of that request.</summary>
    public static async Task<Activity> RequestAsync(Func<Task> work, bool isSampled = true)
    {
        using var request = new Activity("request").Start();
        request.ActivityTraceFlags = isSampled ? ActivityTraceFlags.Recorded : ActivityTraceFlags.None;
        await work();
        return request;
    }

    public IReadOnlyList<Activity> Named(string name) => [.. _ended.Where(span => span.DisplayName == name)];

    /// <summary>Waits until a span of this name has ended, and returns the first.</summary>
    public async Task<Activity> FirstAsync(string name)
    {
        await Wait.UntilAsync(() => Named(name).Count > 0, $"'{name}' has ended");
        return Named(name)[0];
    }

    /// <summary>The names of the spans from a request down to one of its descendants.</summary>
    public string PathTo(Activity span, Activity request) => span.ParentSpanId == request.SpanId ? span.DisplayName
        : $"{PathTo(_ended.Single(each => each.SpanId == span.ParentSpanId), request)} > {span.DisplayName}";

    public void Dispose() => _listener.Dispose();
}
