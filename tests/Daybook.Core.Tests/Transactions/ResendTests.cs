using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

/// <summary>What 20 transactions, each in a separate batch, resend to a partition that is slow or has lost their messages.</summary>
public sealed class ResendTests
{
    private const int Transactions = 20;

    [Fact]
    public async Task Silent_partition_gets_one_probe_at_each_check_until_the_wait_is_long()
    {
        var book = await WaitingForLocksAsync();
        book.Book.OnTheWay.Clear();

        await book.RunAsync("tick 7s");
        Assert.Equal(13 + 3, Count<LockMessage>(book)); // checks 2 to 14; the oldest at 2, 4 and 8

        await book.RunAsync("tick 500ms");
        book.Book.OnTheWay.Clear();
        await book.RunAsync("tick 500ms");
        Assert.Equal(Transactions, Count<LockMessage>(book));
    }

    [Fact]
    public async Task Response_to_the_probe_has_the_lost_locks_resent_at_once()
    {
        var book = await WaitingForLocksAsync();
        book.Book.OnTheWay.Clear();

        await book.RunAsync("tick 1s", "lose p0→p1 lock", "deliver p0→p1 lock", "deliver p1→p0 grant");

        Assert.Equal(Transactions - 2, Count<LockMessage>(book)); // the oldest has just been resent
        await book.RunAsync("rest");
        Assert.All(Enumerable.Range(1, Transactions), id => Assert.Equal("accepted", book.AnswerTo(id)));
    }

    [Fact]
    public async Task New_coordinator_is_asked_about_all_locks_once_it_has_answered_the_probe()
    {
        var book = await WaitingForLocksAsync();
        await book.RunAsync([.. Enumerable.Repeat("deliver p0→p1 lock", Transactions), "restart p0 losing"]);
        book.Book.OnTheWay.Clear();

        await book.RunAsync("tick 1s");
        Assert.Equal(2, Count<QueryMessage>(book));
        await book.RunAsync("lose p1→p0 query", "deliver p1→p0 query", "deliver p0→p1 abort");

        Assert.Equal(Transactions - 2, Count<QueryMessage>(book));
    }

    private static int Count<TMessage>(BatchingBook book) => book.Book.OnTheWay.Count(sent => sent.Input is TMessage);

    private static async Task<BatchingBook> WaitingForLocksAsync()
    {
        var book = await BatchingBook.OpenAsync(new PartitionLimits());
        foreach (var (index, (from, to)) in AccountsOf(0).Zip(AccountsOf(1)).Take(Transactions).Index())
            await book.PostAsync(index + 1, new Post([from, to], [1, 1]));
        return book;

        IEnumerable<string> AccountsOf(int partition) => Enumerable.Range(0, 1000).Select(number => $"k{number}")
            .Where(name => book.Book.Map.Of(StreamId.For("account", name)).Value == partition);
    }
}
