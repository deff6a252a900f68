using System.Collections.Concurrent;
using Daybook.Diagnostics;

namespace Daybook.BookKeeper.Connections;

/// <summary>One client's telemetry about its bookies: metrics under the name <c>Daybook.BookKeeper</c>.
/// Costs next to nothing when nobody listens.</summary>
/// <remarks>All clients of the process share the instruments. OpenTelemetry knows an instrument by its name,
/// and drops it for all when one of that name is disposed of.</remarks>
internal sealed class BookieTelemetry : IDisposable
{
    public const string Name = "Daybook.BookKeeper";

    private static readonly KeyValuePair<string, object?>[] s_tags =
        [.. Enum.GetValues<BookieOperation>().Select(o => new KeyValuePair<string, object?>("operation", o.ToString()))];

    private static readonly ConcurrentDictionary<BookieTelemetry, bool> s_clients = new();
    private static readonly SafeMeter s_meter = new(Name);

    private static readonly SafeInstrument<double> s_duration = s_meter.CreateHistogram<double>(
        "bookkeeper.client.request.duration", "s", "From handing a request over to its answer, or its failure.", advice: new()
        {
            HistogramBucketBoundaries =
                [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
        });

    private static readonly SafeInstrument<long> s_reconnects =
        s_meter.CreateCounter<long>("bookkeeper.client.reconnects", description: "Connections made after the first to the same bookie.");

    private readonly TimeProvider _time;
    private readonly Func<(long Requests, long Bytes)> _pending;

    static BookieTelemetry()
    {
        s_meter.Publish(meter => meter.CreateObservableUpDownCounter("bookkeeper.client.requests.pending",
            () => s_clients.Keys.Sum(client => client._pending().Requests)));
        s_meter.Publish(meter => meter.CreateObservableUpDownCounter("bookkeeper.client.bytes.pending",
            () => s_clients.Keys.Sum(client => client._pending().Bytes), "By"));
    }

    /// <param name="time">The clock of the client.</param>
    /// <param name="pending">How many requests and bytes wait; asked when an observer looks.</param>
    public BookieTelemetry(TimeProvider time, Func<(long Requests, long Bytes)> pending)
    {
        (_time, _pending) = (time, pending);
        s_clients[this] = true;
    }

    /// <summary>A connection was made that is not the first.</summary>
    public static void Reconnected() => s_reconnects.Record(1);

    /// <summary>A request is over, successful or not.</summary>
    public void Over(in PendingRequest request)
    {
        if (s_duration.Enabled)
            s_duration.Record(_time.GetElapsedTime(request.Sent).TotalSeconds, s_tags[(int)request.Operation]);
    }

    public void Dispose() => s_clients.TryRemove(this, out _);
}
