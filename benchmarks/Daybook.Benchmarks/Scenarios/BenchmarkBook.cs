using Daybook.Embedded;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>An embedded book in its own folder.</summary>
internal static class BenchmarkBook
{
    public const long OpeningBalance = 1_000_000_000;

    public static ValueTask<Book> OpenAsync(string folder, BenchmarkArguments arguments, Action<DaybookOptions>? configure = null) =>
        new DaybookBuilder()
            .UseEmbedded(folder)
            .UseAccounts()
            .UseGroups(arguments.Groups)
            .Configure(options =>
            {
                options.Partitions = arguments.Partitions;
                configure?.Invoke(options);
            })
            .OpenAsync();

    /// <summary>The domain of the benchmarks.</summary>
    public static DaybookBuilder UseAccounts(this DaybookBuilder book) => book.AddHandlersFrom<Account>().AddJson(BenchmarkJson.Default);

    /// <summary>Ids that differ and are cheap to make: the benchmark measures the book, not the random generator.</summary>
    public static CommandId NewId() => new(Ids.Next());

    /// <summary>Opens accounts with money in them.</summary>
    public static async Task OpenAccountsAsync(IDaybook book, int accounts, int groups = 0)
    {
        for (var first = 0; first < accounts; first += 500)
        {
            var opening = Enumerable.Range(first, Math.Min(500, accounts - first))
                .Select(i => book.SendAsync(new OpenAccount(AccountName(i, groups), OpeningBalance), NewId()).AsTask());
            foreach (var outcome in await Task.WhenAll(opening))
                Accepted(outcome);
        }
    }

    public static string AccountName(int number, int groups = 0) =>
        groups > 0 ? AccountGroups.NameOf(number, groups) : $"account-{number:D6}";

    public static IEnumerable<string> AccountNames(int accounts, int groups = 0) =>
        Enumerable.Range(0, accounts).Select(number => AccountName(number, groups));

    /// <summary>A benchmark that measures refusals measures nothing.</summary>
    public static void Accepted(Outcome outcome)
    {
        if (outcome is Outcome.InDoubt doubt)
            throw new InDoubtException(ErrorCode.Unavailable, doubt.Cause);
        if (outcome is not Outcome.Accepted)
            throw new InvalidOperationException($"The benchmark's command was not accepted: {outcome}");
    }
}
