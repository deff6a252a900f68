using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>The books of each release, read by transaction.</summary>
public sealed class StoredTransactionTests
{
    public static TheoryData<string, string> Books =>
        Fixture.Of("accounts", "batches", "in-doubt", "killed", "repartitioned", "truncated");

    [Theory, Soak]
    [MemberData(nameof(Books))]
    public async Task Each_command_is_one_transaction_with_all_its_kept_events(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        await fixture.Sample.DescribeAsync(book); // waits for the transactions that were in doubt

        var single = await book.Streams.ReadAllAsync().Select(e => e.Recorded).ToListAsync();
        var transactions = await book.Streams.ReadTransactionsAsync().ToListAsync();

        var merged = transactions.SelectMany(transaction => transaction.Events, (_, e) => e.Recorded).ToLookup(e => e.Stream);
        Assert.NotEmpty(single);
        foreach (var stream in single.GroupBy(e => e.Stream))
            Assert.Equal(stream.Select(e => e.Version), merged[stream.Key].Select(e => e.Version).Take(stream.Count()));
        Assert.Distinct(transactions.Where(transaction => transaction.IsComplete).Select(transaction => transaction.CommandId));
        Assert.True(name == "truncated" || transactions.TrueForAll(transaction => transaction.IsComplete));
    }
}
