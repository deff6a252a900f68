using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Scale;

/// <summary>The bytes that it takes to read a category with 0.01 % of the events, written in bursts, as a share of those that it takes
/// to read all events.</summary>
internal sealed class RareCategoryScenario : IScenario
{
    private const long DefaultEvents = 10_000_000;
    private const int OneIn = 10_000;
    private const int Bursts = 10;
    private const int Streams = 10_000;
    private const string Rare = "rare";

    public async Task RunAsync(BenchmarkArguments arguments, string folder) => (await MeasureAsync(arguments, folder)).Print();

    public static async Task<Report> MeasureAsync(BenchmarkArguments arguments, string folder)
    {
        var (data, files) = (Path.Combine(folder, "book"), new CountingFiles());
        var (events, rare) = await FillAsync(data, arguments);
        await using var book = await files.OpenBookAsync(new DaybookBuilder().UseAccounts(), data, arguments.Partitions);
        var idle = await files.DuringAsync(() => Task.Delay(TimeSpan.FromSeconds(arguments.Seconds)));
        var filter = new EventFilter { Category = Rare };
        var first = await files.DuringAsync(() => ReadAsync(book, filter, rare));
        var second = await files.DuringAsync(() => ReadAsync(book, filter, rare));
        var all = await files.DuringAsync(() => ReadAsync(book, filter: null, events));
        return new Report("rare-category", arguments.Json).Add("events", events).Add("rare_events", rare)
            .Add("idle_read_bytes", idle.BytesRead).Add("journal_bytes", all.BytesRead).Add("read_bytes", first.BytesRead)
            .Add("store_reads", first.Reads).Add("heap_mb", HeapMeter.LiveMegabytes())
            .Add("percent_of_journal", 100.0 * first.BytesRead / all.BytesRead)
            .Add("second_percent_of_journal", 100.0 * second.BytesRead / all.BytesRead);
    }

    /// <summary>Each burst is in the middle of its share of the other events.</summary>
    private static async Task<(long Events, long Rare)> FillAsync(string data, BenchmarkArguments arguments)
    {
        var wanted = arguments.Events ?? DefaultEvents;
        var (around, burst) = (wanted / Bursts / 2, (int)Math.Max(1, wanted / OneIn / Bursts));
        await using var book = await BenchmarkBook.OpenAsync(data, arguments);
        for (var i = 0; i < Bursts; i++)
        {
            await Filling.RunAsync(book, around, Streams);
            await Filling.RunAsync(book, burst, burst, category: Rare);
            await Filling.RunAsync(book, around, Streams);
        }
        return (Bursts * ((2 * around) + burst), Bursts * burst);
    }

    private static async Task ReadAsync(Book book, EventFilter? filter, long expected)
    {
        var found = await book.Streams.ReadAllAsync(filter: filter).LongCountAsync();
        if (found != expected)
            throw new InvalidOperationException($"The read returned {found} events instead of {expected}.");
    }
}
