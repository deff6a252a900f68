using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Outcomes;

/// <summary>
/// Command ids that were each decided in two partitions, which was possible up to 0.4.0. Every retry must get its own outcome. The first
/// four ids have left the command window, so only the command index has them.
/// </summary>
internal sealed class SharedIdsSample(string folder) : Sample(folder)
{
    private static readonly string[] s_keys = ["a0", "a1", "a2", "a3"];

    public override IEnumerable<Step> Steps => [.. Pairs(10, "a0", "a1"), .. Pairs(20, "a2", "a3")];

    public override Step Next => Step.Of(9000, new Transfer("a0", "a1", 1));

    /// <summary>The retention is the longest there is, because the sample is read years after it was written.</summary>
    protected override DaybookBuilder Builder() =>
        base.Builder().AddHandlers(typeof(AccountHandlers)).Configure(options => options.CommandRetention = TimeSpan.FromDays(36_500));

    protected override async Task WriteAsync()
    {
        await RunAsync(Pairs(10, "a0", "a1"));
        await RunAsync(Enumerable.Range(100, 2400).Select(number => Step.Of(number, new Deposit(s_keys[number % 2], 0))));
        await RunAsync(Pairs(20, "a2", "a3"));
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in s_keys)
        {
            yield return await book.StateAsync<Account>(key);
            foreach (var line in await book.EventsAsync($"account/{key}"))
                yield return line;
        }
    }

    /// <summary>Two creations, two changes, two transactions, and a rejection with a change. The accounts are in two partitions.</summary>
    private static IEnumerable<Step> Pairs(int first, string one, string other) => new[]
    {
        Step.Of(first, new Open(one)), Step.Of(first, new Open(other)),
        Step.Of(first + 1, new Deposit(one, 100)), Step.Of(first + 1, new Deposit(other, 200)),
        Step.Of(first + 2, new Transfer(one, other, 10)), Step.Of(first + 2, new Transfer(other, one, 3)),
        Step.Of(first + 3, new Open(one)), Step.Of(first + 3, new Deposit(other, 5)),
    }.Select(step => step with { SharesId = true });
}
