using System.Diagnostics;
using Daybook.BookKeeper;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.ZooKeeper;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Tiers;

/// <summary>A book that moves from a folder to three bookies while a client sends commands, and for how long that has no answer.</summary>
internal sealed class PromoteScenario : IScenario
{
    private const long DefaultEvents = 1_000_000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var bookies = await BookieCluster.StartAsync(3, new ZooKeeperServerOptions { FullSpeed = true });
        DaybookBuilder Book() => new DaybookBuilder().UseAccounts().Configure(options => options.Partitions = arguments.Partitions);
        var (events, answered, seconds) = (arguments.Events ?? DefaultEvents, 0L, 0.0);
        await using (var book = await Book().UseEmbedded(Path.Combine(folder, "book")).OpenAsync())
        {
            await Filling.RunAsync(book, events, streams: 100_000);
            await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
            var clock = Stopwatch.StartNew();
            var promoting = book.Admin.PromoteAsync(Book().UseBookKeeper(bookies.ConnectString)).AsTask();
            while (await TryAsync(book))
                answered = Stopwatch.GetTimestamp();
            await promoting;
            seconds = clock.Elapsed.TotalSeconds;
        }
        await using var promoted = await Book().UseBookKeeper(bookies.ConnectString).OpenAsync();
        if (!await TryAsync(promoted))
            throw new InvalidOperationException("The promoted book takes no commands.");
        new Report("promote", arguments.Json).Add("events", events).Add("seconds", seconds).Add("ops_per_s", events / seconds)
            .Add("stall_ms", Stopwatch.GetElapsedTime(answered).TotalMilliseconds).Print();
    }

    /// <summary>Whether a book takes a command.</summary>
    internal static async Task<bool> TryAsync(Book book)
    {
        try
        {
            return await book.SendAsync(new Deposit(BenchmarkBook.AccountName(0), 1), BenchmarkBook.NewId()) is Outcome.Accepted;
        }
        catch (DaybookException)
        {
            return false;
        }
    }
}
