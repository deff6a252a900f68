using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Streams;

namespace Daybook.Core.Tests.Feeds;

/// <summary>The feed of an account that takes part in many transactions of other partitions.</summary>
public sealed class HotFeedTests
{
    private const int Transfers = 300;

    /// <summary>On a remote store each extra read is a round trip, and a reader that needs one for each commit never catches up.</summary>
    [Fact]
    public async Task Commits_are_read_without_fetching_their_prepared_entries_again()
    {
        var store = new CountingStore();
        await using var book = await Books.OpenAsync(store, options: o => o.Partitions = 4);
        await book.Insist(new Open("home", int.MaxValue));
        await book.Insist(new Open("away", int.MaxValue));
        await book.Insist(new Change("home", Transfers));
        for (var i = 0; i < Transfers; i++)
            await book.Insist(new Move("home", "away", 1));
        await book.ReadAsync<Wallet>("away"); // the participant records its commit after the reply

        var before = store.Read;
        var credits = await book.Streams.ReadAllAsync().CountAsync(e => e.Recorded.Stream.Value == "wallet/away");

        Assert.Equal(Transfers + 1, credits);
        var readAgain = store.Read - before - await CountEntriesAsync(store);
        Assert.True(readAgain < Transfers / 10, $"{readAgain} entries were read again for {Transfers} transfers.");
    }

    private static async Task<long> CountEntriesAsync(CountingStore store)
    {
        var entries = 0L;
        await foreach (var ledger in store.ListAsync())
            entries += (await store.OpenAsync(ledger)).LastAddConfirmed.Value + 1;
        return entries;
    }
}
