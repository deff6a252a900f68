using System.Diagnostics;

namespace Daybook.Benchmarks.Measuring;

/// <summary>A number of clients, each with one request in flight at any time.</summary>
internal static class ClosedLoop
{
    /// <param name="clients">How many.</param>
    /// <param name="seconds">For so long, after a warm-up that is not counted: the run-time compiler needs it.</param>
    /// <param name="operation">Sends one request; gets the client's number.</param>
    /// <param name="isFailure">Which exceptions count as a failed request, after which the client sends its next one;
    /// the others end the run. None by default.</param>
    /// <param name="warmUp">The shortest warm-up in seconds; it takes half as long as the run if that is more.</param>
    public static async Task<LoadResult> RunAsync(int clients, double seconds, Func<int, ValueTask> operation,
        Func<Exception, bool>? isFailure = null, double warmUp = 3)
    {
        await MeasureAsync(clients, Math.Max(warmUp, seconds / 2), operation, isFailure);
        return await MeasureAsync(clients, seconds, operation, isFailure);
    }

    /// <summary>The same without a warm-up.</summary>
    public static async Task<LoadResult> MeasureAsync(int clients, double seconds, Func<int, ValueTask> operation,
        Func<Exception, bool>? isFailure = null)
    {
        isFailure ??= _ => false;
        using var meter = new ProcessMeter();
        var end = Stopwatch.GetTimestamp() + (long)(seconds * Stopwatch.Frequency);
        using var latencies = new ThreadLocal<Latencies>(() => new Latencies(), trackAllValues: true);
        var running = new Task[clients];
        for (var i = 0; i < clients; i++)
        {
            var client = i;
            running[i] = Task.Run(() => ClientAsync(client, end, operation, isFailure, latencies));
        }
        await Task.WhenAll(running);
        var all = new Latencies();
        foreach (var one in latencies.Values)
            all.Merge(one);
        return meter.Result(all.Count, all);
    }

    /// <summary>Runs a fixed number of operations without measuring them. Each gets its number, from 0.</summary>
    public static Task RepeatAsync(int clients, long operations, Func<long, ValueTask> operation) =>
        Parallel.ForAsync(0, operations, new ParallelOptions { MaxDegreeOfParallelism = clients }, (number, _) => operation(number));

    private static async Task ClientAsync(
        int client, long end, Func<int, ValueTask> operation, Func<Exception, bool> isFailure, ThreadLocal<Latencies> latencies)
    {
        for (var start = Stopwatch.GetTimestamp(); start < end;)
        {
            long now;
            try
            {
                await operation(client);
                now = Stopwatch.GetTimestamp();
                latencies.Value!.Add(now - start);
            }
            catch (Exception e) when (isFailure(e))
            {
                now = Stopwatch.GetTimestamp();
                latencies.Value!.AddFailure();
            }
            start = now;
        }
    }
}
