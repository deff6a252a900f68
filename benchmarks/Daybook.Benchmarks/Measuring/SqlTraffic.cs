using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;

namespace Daybook.Benchmarks.Measuring;

/// <summary>What this process exchanged with PostgreSQL, according to Npgsql's traces and metrics.</summary>
/// <param name="Statements">Round trips; a batch is one.</param>
/// <param name="StoreReads">The statements that read a book's ledgers.</param>
/// <param name="SequentialReads">The longest chain of store reads in which each starts after the previous one has ended.</param>
/// <param name="BytesRead">Bytes received from the server.</param>
/// <param name="BytesWritten">Bytes sent to it.</param>
internal sealed partial record SqlTraffic(int Statements, int StoreReads, int SequentialReads, long BytesRead, long BytesWritten)
{
    private const string Source = "Npgsql";
    private const string Text = "db.query.text";

    /// <summary>The traffic while some work runs, including that of background work. Tracing slows the work down.</summary>
    public static async Task<SqlTraffic> DuringAsync(Func<Task> work)
    {
        var activities = new ConcurrentQueue<Activity>();
        long read = 0, written = 0;
        using (Trace(activities.Enqueue))
        using (Listen("db.client.operation.npgsql.bytes_read", bytes => Interlocked.Add(ref read, bytes)))
        using (Listen("db.client.operation.npgsql.bytes_written", bytes => Interlocked.Add(ref written, bytes)))
            await work();
        var statements = activities.Where(activity => activity.GetTagItem(Text) is string).ToList();
        var reads = statements.Where(statement => ReadsLedgers().IsMatch((string)statement.GetTagItem(Text)!))
            .Select(statement => (statement.StartTimeUtc, statement.StartTimeUtc + statement.Duration)).ToList();
        return new SqlTraffic(statements.Count, reads.Count, LongestChain(reads), read, written);
    }

    /// <summary>The largest number of intervals of which no two overlap.</summary>
    public static int LongestChain(IEnumerable<(DateTime Start, DateTime End)> intervals)
    {
        var (count, free) = (0, DateTime.MinValue);
        foreach (var (start, end) in intervals.OrderBy(interval => interval.End))
        {
            if (start >= free)
                (count, free) = (count + 1, end);
        }
        return count;
    }

    private static ActivityListener Trace(Action<Activity> stopped)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == Source,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = stopped,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private static MeterListener Listen(string counter, Action<long> add)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Name == Source && instrument.Name == counter)
                    self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => add(value));
        listener.Start();
        return listener;
    }

    [GeneratedRegex(@"\b(from|join)\s+\S+\.(entries|ledgers)\b")]
    private static partial Regex ReadsLedgers();
}
