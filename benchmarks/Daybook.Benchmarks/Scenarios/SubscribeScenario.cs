using System.Diagnostics;
using System.Globalization;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>A subscription to all events: how fast it catches up with a filled book, several times from the start, then under a name; then,
/// near the head, how long after its acknowledgement an event arrives.</summary>
internal sealed class SubscribeScenario : IScenario
{
    private const int Rounds = 6;
    private const int Streams = 10_000;
    private const long DefaultEvents = 4_000_000;
    private const int PerSecond = 1000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var events = arguments.Events ?? DefaultEvents;
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments);
        await Filling.RunAsync(book, events, Streams);
        var (rates, cpu) = (new List<double>(), double.MaxValue);
        for (var round = 0; round < Rounds; round++)
        {
            var (clock, before) = (Stopwatch.StartNew(), Environment.CpuUsage.TotalTime);
            await CatchUpAsync(book.Streams.SubscribeAsync(), events);
            rates.Add(events / clock.Elapsed.TotalSeconds);
            cpu = Math.Min(cpu, (Environment.CpuUsage.TotalTime - before).TotalMicroseconds / events);
        }
        var shared = Stopwatch.StartNew();
        await CatchUpAsync(book.Streams.SubscribeAsync("bench").Select(each => each.Recorded), events);
        var named = events / shared.Elapsed.TotalSeconds;
        var tail = await TailAsync(book, arguments.Seconds);
        new Report("subscribe", arguments.Json).Add("events", events).Add("partitions", arguments.Partitions)
            .Add("ops_per_s", rates.Max()).Add("first_ops_per_s", rates[0]).Add("cpu_us_per_op", cpu).Add("named_ops_per_s", named)
            .Add("tail_per_second", PerSecond).Add("tail_p50_us", tail.Percentile(0.5)).Add("tail_p99_us", tail.Percentile(0.99))
            .Add("fdatasync_p50_us", DeviceProbe.FdatasyncP50(folder)).Print();
    }

    private static async Task CatchUpAsync<T>(IAsyncEnumerable<T> subscription, long events)
    {
        await foreach (var _ in subscription)
        {
            if (--events == 0)
                return;
        }
    }

    /// <summary>A steady stream of appends, each to a stream of its own, and a subscription from the head that notes when each
    /// arrives.</summary>
    private static async Task<Latencies> TailAsync(Book book, double seconds)
    {
        var count = (int)(seconds * PerSecond);
        var (acknowledged, arrived) = (new long[count], new long[count]);
        var following = FollowAsync(book, await book.Streams.HeadAsync(), arrived);
        var (requests, start) = (new List<Task>(), Stopwatch.GetTimestamp());
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(1));
        while (requests.Count < count)
        {
            await tick.WaitForNextTickAsync();
            for (var due = Math.Min(count, (int)(Stopwatch.GetElapsedTime(start).TotalSeconds * PerSecond)); requests.Count < due;)
                requests.Add(AppendAsync(book, requests.Count, acknowledged));
        }
        await Task.WhenAll(requests);
        await following;
        var latencies = new Latencies();
        for (var i = count / 3; i < count; i++)
            latencies.Add(Math.Max(0, arrived[i] - acknowledged[i]));
        return latencies;
    }

    private static async Task FollowAsync(Book book, BookPosition from, long[] arrived)
    {
        var left = arrived.Length;
        await foreach (var next in book.Streams.SubscribeAsync(from))
        {
            arrived[int.Parse(next.Recorded.Stream.Value.AsSpan("tail/".Length), CultureInfo.InvariantCulture)] = Stopwatch.GetTimestamp();
            if (--left == 0)
                return;
        }
    }

    private static async Task AppendAsync(Book book, int number, long[] acknowledged)
    {
        ReadOnlyMemory<EventData> payload = new[] { new EventData("bench.bytes.v1", new byte[64]) };
        BenchmarkBook.Accepted(
            await book.Streams.AppendAsync(new StreamId($"tail/{number}"), ExpectedVersion.Any, payload, BenchmarkBook.NewId()));
        acknowledged[number] = Stopwatch.GetTimestamp();
    }
}
