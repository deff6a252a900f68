using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Embedded;
using Daybook.Projections;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Totals by the last digits of an account, so that a refold must scan the book.</summary>
[Projection("digits")]
public sealed class DigitTotals : IDocumentProjection<AccountTotal>
{
    private static long s_firstApplied;

    /// <summary>Only a refold applies the book's first event again.</summary>
    public static long FirstApplied => Interlocked.Read(ref s_firstApplied);

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Changed ? [projected.Recorded.Stream.Value[^3..]] : [];

    public AccountTotal? Apply(string key, AccountTotal? document, ProjectedEvent projected)
    {
        if (projected.Recorded is { Version.Value: 1, Stream.Value: "total/000000" })
            Interlocked.Increment(ref s_firstApplied);
        return new((document?.Amount ?? 0) + ((Changed)projected.Body).Amount, (document?.Count ?? 0) + 1);
    }
}

/// <summary>
/// Commands a second while a deletion refolds documents in SQLite, and just before it, in turns. The deletion's own rewrite of the journals
/// precedes the refold, and is not measured.
/// </summary>
internal sealed class RefoldScenario : IScenario
{
    private const int Streams = 10_000;
    private const long DefaultEvents = 300_000;

    private long _commands;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var events = arguments.Events ?? DefaultEvents;
        var ratios = new List<double>();
        var refolding = TimeSpan.Zero;
        for (var round = 0; round < arguments.Rounds; round++)
        {
            await using var book = await new DaybookBuilder().UseEmbedded(Path.Combine(folder, $"book{round}")).UseAccounts()
                .AddProjection<DigitTotals, AccountTotal>().Configure(options => options.Partitions = arguments.Partitions).OpenAsync();
            await ProjectionBench.FillAsync(book, events, Streams);
            await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts + 1);
            await book.Projections.EnsureCaughtUpAsync("digits");
            var (ratio, time) = await MeasureAsync(book, arguments);
            ratios.Add(ratio);
            refolding += time;
        }
        ratios.Sort();
        new Report("refold", arguments.Json).Add("events", events).Add("partitions", arguments.Partitions)
            .Add("refold_seconds", refolding.TotalSeconds / arguments.Rounds).Add("of_before", ratios[ratios.Count / 2])
            .Add("of_before_least", ratios[0]).Add("of_before_most", ratios[^1]).Print();
    }

    /// <summary>The clients rest during the rewrite, so that the book does not grow meanwhile.</summary>
    private async Task<(double Ratio, TimeSpan Time)> MeasureAsync(Book book, BenchmarkArguments arguments)
    {
        await RateAsync(book, arguments, Task.Delay(TimeSpan.FromSeconds(arguments.Seconds / 2)));
        var before = await RateAsync(book, arguments, Task.Delay(TimeSpan.FromSeconds(arguments.Seconds)));
        var applied = DigitTotals.FirstApplied;
        var deleting = book.Admin.DeleteAggregatesAsync([StreamId.For("account", BenchmarkBook.AccountName(arguments.Accounts))]).AsTask();
        while (DigitTotals.FirstApplied == applied && !deleting.IsCompleted)
            await Task.Delay(1);
        var clock = Stopwatch.StartNew();
        var during = await RateAsync(book, arguments, deleting);
        await deleting;
        return DigitTotals.FirstApplied > applied
            ? (during / before, clock.Elapsed)
            : throw new InvalidOperationException("No refold ran.");
    }

    private async Task<double> RateAsync(Book book, BenchmarkArguments arguments, Task until)
    {
        var first = _commands;
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, arguments.InFlight ?? 100).Select(_ => Task.Run(async () =>
        {
            while (!until.IsCompleted)
            {
                var account = BenchmarkBook.AccountName((int)(Interlocked.Increment(ref _commands) % arguments.Accounts));
                BenchmarkBook.Accepted(await book.SendAsync(new Deposit(account, 1), BenchmarkBook.NewId()));
            }
        })));
        return (_commands - first) / clock.Elapsed.TotalSeconds;
    }
}
