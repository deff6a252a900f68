using Daybook.Embedded.Store;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Accounts;

/// <summary>Two transfers that their participants have prepared and not resolved. One is committed, and the other has no
/// decision.</summary>
internal sealed class InDoubtSample(string folder) : Sample(folder)
{
    private const byte DecisionKind = 5;
    private const byte ResolvedKind = 6;
    private const byte EndKind = 7;

    /// <summary>Eight commands, four records of the committed transfer, and two of the aborted one.</summary>
    private const int SettledRecords = 14;

    /// <summary>One account in each partition.</summary>
    public static IReadOnlyList<string> Keys { get; } = ["a11", "a0", "a1", "a3"];

    public override IEnumerable<Step> Steps => [.. Opening, Committed];

    /// <summary>The transfer without a decision. It is aborted, so a retry is a new command.</summary>
    public override Step Next => Step.Of(31, new Transfer(Keys[2], Keys[3], 7));

    private static IEnumerable<Step> Opening =>
        Keys.SelectMany((key, i) => new[] { Step.Of(10 + i, new Open(key)), Step.Of(20 + i, new Deposit(key, 100)) });

    private static Step Committed => Step.Of(30, new Transfer(Keys[0], Keys[1], 5));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(AccountHandlers));

    protected override async Task WriteAsync()
    {
        await RunAsync(Opening);
        await using var store = await EmbeddedLedgerStore.OpenAsync(Path.Combine(BookFolder, "ledgers"), SmallStore);
        var ledgers = new LossyLedgers(store);
        await using var book = await Builder().UseLedgers(_ => new(ledgers)).OpenAsync();
        ledgers.LostKinds = [ResolvedKind, EndKind];
        await Committed.SendAsync(book);
        await book.SettleAsync();
        ledgers.LostKinds = [DecisionKind, ResolvedKind, EndKind];
        await Next.SendAsync(book);
        await book.SettleAsync();
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        await BookReading.UntilAsync("both transfers have ended",
            () => Task.FromResult(book.Partitions.Sum(partition => partition.Head?.Value ?? 0) >= SettledRecords));
        foreach (var key in Keys)
        {
            yield return await book.StateAsync<Account>(key);
            foreach (var line in await book.EventsAsync($"account/{key}"))
                yield return line;
        }
        yield return Next.Describe(await book.OutcomeOfAsync(Next.Id));
    }
}
