using Daybook.Releases.Accounts;
using Daybook.Releases.Features;
using Daybook.Releases.Samples;
using Daybook.Releases.Truncation;

namespace Daybook.Releases.Commands;

/// <summary>
/// Commands with every kind of outcome that have left the command window, so that only the runs of the command index know them. The
/// records of the first ones are truncated, and their run holds their outcomes; the run of the later ones points into the journal.
/// </summary>
internal sealed class CommandIndexSample(string folder) : Sample(folder)
{
    /// <summary>A command whose record is truncated.</summary>
    public static Step Truncated => Step.Of(101, new Deposit("truncated", 100));

    /// <summary>A command whose record is kept.</summary>
    public static Step Kept => Step.Of(201, new Deposit("kept", 100));

    public override IEnumerable<Step> Steps => [.. Early, .. Late];

    public override Step Next => Step.Of(9000, new Transfer("truncated", "kept", 1));

    protected override int Partitions => 1;

    private static IEnumerable<Step> Early => [Step.Of(100, new Open("truncated")), Truncated, .. OtherOutcomes(110, "truncated")];

    private static IEnumerable<Step> Late => [Step.Of(200, new Open("kept")), Kept, .. OtherOutcomes(210, "kept")];

    /// <summary>The retention is the longest there is, because the sample is read years after it was written.</summary>
    protected override DaybookBuilder Builder() => base.Builder()
        .AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(LabelHandlers)).AddHandlers(typeof(SchoolHandlers))
        .Configure(options => options.CommandRetention = TimeSpan.FromDays(36_500));

    protected override async Task WriteAsync()
    {
        await RunAsync(Early);
        await using var book = await OpenAsync();
        await Filler.SendAsync(book);
        await BookReading.UntilAsync("the first ledger is truncated", async () =>
            (await book.TruncateAsync(new PartitionId(0), book.Partitions[0].Head!.Value)).Value > 0);
        foreach (var step in Late)
            await step.SendAsync(book);
        foreach (var numbers in Enumerable.Range(20_000, 1100).Chunk(100))
            await Task.WhenAll(numbers.Select(number => Step.Of(number, new Deposit("kept", 0)).SendAsync(book).AsTask()));
        await book.SettleAsync();
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in (string[])["truncated", "kept"])
        {
            yield return await book.StateAsync<Account>(key);
            yield return await book.StateAsync<Course>(key);
            foreach (var line in await book.EventsAsync($"account/{key}"))
                yield return line;
        }
        yield return await book.StateAsync<Tally>(Filler.Key);
    }

    /// <summary>A rejection, an acceptance without events, a conflict, and a result.</summary>
    private static IEnumerable<Step> OtherOutcomes(int first, string key) =>
    [
        Step.Of(first, new Open(key)),
        Step.Of(first + 1, new Deposit(key, 0)),
        Step.Of(first + 2, new Deposit(key, 1), new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream }),
        Step.Of(first + 3, new Enroll(key, "ada")),
    ];
}
