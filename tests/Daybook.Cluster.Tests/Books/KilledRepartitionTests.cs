using Daybook.Cli;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A process that re-partitions books is killed, after another step for each book.</summary>
[Soak]
public sealed class KilledRepartitionTests
{
    /// <summary>Which of the records that a re-partitioning writes ends the old book. The next and last one begins the new book.</summary>
    private const int End = 15;

    private const int Books = End + 2; // the last one is not interrupted

    [SkippableFact(typeof(MissingToolException))]
    public async Task J5_kill_after_any_step_of_a_repartitioning_leaves_one_book_that_has_every_command_once()
    {
        await using var cluster = await BookieCluster.StartAsync(3, ZooKeeperServerOptions.WithoutExpiry);
        var books = await Task.WhenAll(Enumerable.Range(1, Books).Select(async step =>
        {
            var purses = new LeavingPurses(cluster.ConnectString, step, $"/old-{step}", $"/new-{step}");
            var book = await purses.Old.OpenAsync();
            await purses.Load.SendAsync(book, 50);
            return (Step: step, Purses: purses, Book: book);
        }));
        var sending = Task.WhenAll(books.Where(book => book.Step >= End).Select(book => book.Purses.Load.SendUntilRefusedAsync(book.Book)));
        await using var network = FaultProxy.Start(cluster.ZooKeeper.Port);
        var sessions = new SessionExpiry(cluster.ZooKeeper, network);
        await KillAsync(network.Address);
        await sessions.ExpireAllAsync();
        await sending;
        await Task.WhenAll(books.Select(book => ExpectOneAsync(book.Step, book.Purses, book.Book)));
    }

    /// <summary>Waits until every book is at its step, and kills the process.</summary>
    private static async Task KillAsync(string zooKeeper)
    {
        var runtime = Path.ChangeExtension(typeof(KilledRepartitionTests).Assembly.Location, ".runtimeconfig.json"); // has ASP.NET Core
        await using var process = ServerProcess.Start("dotnet", ["exec", "--runtimeconfig", runtime,
            Path.Combine(AppContext.BaseDirectory, "Daybook.Tiering.Crash.dll"), "repartition", zooKeeper, $"{Books}"]);
        var reports = new List<string>();
        while (reports.Count < Books)
            reports.Add(await process.ReadLineAsync("book "));
        Assert.Equal($"book {Books} done", Assert.Single(reports, report => report.EndsWith("done", StringComparison.Ordinal)));
    }

    private static async Task ExpectOneAsync(int step, LeavingPurses purses, Book book)
    {
        await using (book)
        {
            if (step < End)
                await purses.ExpectNotEndedAsync(book);
        }
        if (step <= End)
        {
            using var output = new StringWriter();
            Assert.True(await DaybookTool.RunAsync(purses.Words, _ => null, output, output) == 0, output.ToString());
        }
        await purses.ExpectEndedAsync();
    }
}
