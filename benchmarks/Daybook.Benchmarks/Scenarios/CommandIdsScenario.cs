using System.Diagnostics;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>
/// What remembered ids cost: the time from opening a book to its first command, and its memory once all filters are loaded, with a million
/// ids and with <c>--events</c> of them. The ids are random, and every one is sent as a real command. Both books replay their last million
/// records, as after a crash, so they differ only in what they remember.
/// </summary>
internal sealed class CommandIdsScenario : IScenario
{
    private const long Few = 1_000_000;
    private const long DefaultMany = 100_000_000;
    private const int Streams = 1000;
    private const int Rounds = 5;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        double? baseline = null;
        foreach (var ids in new[] { Few, arguments.Events ?? DefaultMany })
        {
            var data = Path.Combine(folder, $"book-{ids}");
            await FillAsync(data, ids, arguments);
            var rounds = new List<(double Seconds, long Bytes)>();
            while (rounds.Count < Rounds)
                rounds.Add(await TakeOverAsync(data, arguments));
            var seconds = rounds.Select(round => round.Seconds).Order().ElementAt(Rounds / 2);
            new Report("command-ids", arguments.Json).Add("ids", ids).Add("first_command_s", seconds)
                .Add("of_one_million", seconds / (baseline ??= seconds)).Add("memory_mb", rounds.Max(round => round.Bytes) / 1e6)
                .Add("fdatasync_p50_us", DeviceProbe.FdatasyncP50(folder)).Print();
        }
    }

    private static async Task FillAsync(string data, long ids, BenchmarkArguments arguments)
    {
        await using var book = await BenchmarkBook.OpenAsync(data, arguments);
        await Filling.RunAsync(book, ids - Few, Streams, eventBytes: 1);
        await SettleAsync(book);
        foreach (var each in book.Partitions)
            await book.OwnerOf(each.Partition).PrepareToLeaveAsync(); // its last recovery point
        await Filling.RunAsync(book, Few, Streams, eventBytes: 1);
        await SettleAsync(book);
    }

    /// <summary>The memory is the whole managed heap. A difference would be too small, because the book before may still be reachable
    /// when the next is opened.</summary>
    private static async Task<(double Seconds, long Bytes)> TakeOverAsync(string data, BenchmarkArguments arguments)
    {
        GC.Collect();
        var clock = Stopwatch.StartNew();
        await using var book = await BenchmarkBook.OpenAsync(data, arguments);
        await Filling.RunAsync(book, events: 1, Streams);
        var seconds = clock.Elapsed.TotalSeconds;
        await SettleAsync(book);
        return (seconds, GC.GetTotalMemory(forceFullCollection: true));
    }

    private static Task SettleAsync(Book book) =>
        Task.WhenAll(book.Partitions.Select(each => book.OwnerOf(each.Partition).Index.IdleAsync()));
}
