using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Batches;

/// <summary>
/// Concurrent transfers to and from one hot account, some of them rejected. They run in batches, so the account's stream has several
/// prepared transactions at once, whose events are linked only by their commits.
/// </summary>
internal sealed class BatchesSample(string folder) : Sample(folder)
{
    public const string Hot = "a0";
    public const decimal Deposited = 1000;

    /// <summary>One account in each partition.</summary>
    public static IReadOnlyList<string> Keys => InDoubtSample.Keys;

    public override IEnumerable<Step> Steps => [.. Opening, .. Transfers];

    public override Step Next => Step.Of(9000, new Transfer("a1", Hot, 0.01m));

    private static IEnumerable<Step> Opening =>
        Keys.SelectMany((key, i) => new[] { Step.Of(10 + i, new Open(key)), Step.Of(20 + i, new Deposit(key, Deposited)) });

    private static IEnumerable<Step> Transfers => Enumerable.Range(0, 60).Select(n => Step.Of(100 + n, TransferOf(n)));

    /// <summary>The transfer with a number; every tenth lacks the funds.</summary>
    public static Transfer TransferOf(int number)
    {
        var (other, amount) = (Keys.Where(key => key != Hot).ElementAt(number % 3), number % 10 == 9 ? 1_000_000 : number + 1);
        return number % 4 == 0 ? new Transfer(Hot, other, amount) : new Transfer(other, Hot, amount);
    }

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(AccountHandlers)).AddProjection<Balances, Balance>();

    protected override async Task WriteAsync()
    {
        await RunAsync(Opening);
        await using var book = await OpenAsync();
        await Task.WhenAll(Transfers.Select(step => step.SendAsync(book).AsTask()));
        await book.SettleAsync();
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in Keys)
        {
            yield return await book.StateAsync<Account>(key);
            yield return await book.StateAsync<Account>(key, at: 13);
            foreach (var line in await book.EventsAsync($"account/{key}"))
                yield return line;
        }
        await foreach (var line in book.DocumentsAsync<Balance>())
            yield return line;
    }
}
