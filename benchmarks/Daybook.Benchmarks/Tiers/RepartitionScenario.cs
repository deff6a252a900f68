using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Tiers;

/// <summary>A book in a folder that gets eight times as many partitions while a client sends commands,
/// and for how long that has no answer.</summary>
internal sealed class RepartitionScenario : IScenario
{
    private const long DefaultEvents = 1_000_000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        DaybookBuilder Book(string name, int partitions) =>
            new DaybookBuilder().UseAccounts().UseEmbedded(Path.Combine(folder, name))
                .Configure(options => options.Partitions = partitions);
        var (events, after, answered, seconds) = (arguments.Events ?? DefaultEvents, 8 * arguments.Partitions, 0L, 0.0);
        await using (var book = await Book("book", arguments.Partitions).OpenAsync())
        {
            await Filling.RunAsync(book, events, streams: 100_000);
            await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
            var clock = Stopwatch.StartNew();
            var repartitioning = book.Admin.RepartitionAsync(Book("new", after), after).AsTask();
            while (await PromoteScenario.TryAsync(book))
                answered = Stopwatch.GetTimestamp();
            await repartitioning;
            seconds = clock.Elapsed.TotalSeconds;
        }
        await using var repartitioned = await Book("new", after).OpenAsync();
        if (!await PromoteScenario.TryAsync(repartitioned))
            throw new InvalidOperationException("The new book takes no commands.");
        new Report("repartition", arguments.Json).Add("events", events).Add("partitions", after).Add("seconds", seconds)
            .Add("ops_per_s", events / seconds)
            .Add("stall_ms", Stopwatch.GetElapsedTime(answered).TotalMilliseconds).Print();
    }
}
