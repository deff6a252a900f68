using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers.Postgres;

namespace Daybook.Benchmarks.Scale;

/// <summary>The statements that it takes to load the state of a cold account from PostgreSQL, and to read all events of another one.
/// The accounts are read one at a time, and each only once.</summary>
internal sealed class ColdLoadScenario : IScenario
{
    private const int DefaultHistory = 100;
    private const int Samples = 10;

    public bool TakesHistory => true;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        foreach (var report in await MeasureAsync(arguments))
            report.Print();
    }

    public static async Task<Report[]> MeasureAsync(BenchmarkArguments arguments)
    {
        var history = arguments.History ?? DefaultHistory;
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var book = await ColdBook.OpenAsync(server.ConnectionString, arguments, history);
        var half = arguments.Accounts / 2;
        return [await SampleAsync("state", first: 0, LoadAsync), await SampleAsync("history", first: half, ReadAsync)];

        async Task<Report> SampleAsync(string what, int first, Func<Book, string, int, Task> read)
        {
            var samples = new List<SqlTraffic>();
            foreach (var account in Enumerable.Range(0, Samples).Select(i => first + (i * half / Samples)).Distinct())
                samples.Add(await SqlTraffic.DuringAsync(() => read(book, BenchmarkBook.AccountName(account), history)));
            return new Report("cold-load", arguments.Json).Add("read", what).Add("accounts", arguments.Accounts).Add("history", history)
                .Add("sequential_reads", samples.Select(sample => sample.SequentialReads).Order().ElementAt(samples.Count / 2))
                .Add("max_sequential_reads", samples.Max(sample => sample.SequentialReads))
                .Add("store_reads", samples.Average(sample => sample.StoreReads))
                .Add("statements", samples.Average(sample => sample.Statements))
                .Add("read_bytes", samples.Average(sample => sample.BytesRead)).Add("heap_mb", HeapMeter.LiveMegabytes());
        }
    }

    private static async Task LoadAsync(Book book, string account, int history)
    {
        var found = await book.ReadAsync<Account>(account);
        if (found.State?.Balance != BenchmarkBook.OpeningBalance + history - 1)
            throw new InvalidOperationException($"After {history} events, the book has {found}.");
    }

    private static async Task ReadAsync(Book book, string account, int history)
    {
        var versions = await book.Streams.ReadAsync(StreamId.For("account", account)).Select(each => (int)each.Version.Value).ToListAsync();
        if (!versions.SequenceEqual(Enumerable.Range(1, history)))
            throw new InvalidOperationException($"'{account}' has {history} events, but the read returned {string.Join(' ', versions)}.");
    }
}
