using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Records.Batches.HandBook;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>Truncation and retention of a ledger that ends inside a batch.</summary>
public sealed class BatchDeletionTests
{
    [Fact]
    public async Task Truncation_inside_a_batch_keeps_the_state_and_the_later_members()
    {
        var stored = (await AcrossLedgersAsync()).Stored;
        await using (var book = await Builder(stored).OpenAsync())
            Assert.Equal(3, (await book.TruncateAsync(new PartitionId(1), new JournalOffset(3))).Value);
        await using var reopened = await Builder(stored).OpenAsync();
        Assert.Equal(14, await reopened.AmountOf("alice"));
        Assert.Equal([5, 4], await KeptVersionsAsync(reopened));
    }

    [Theory]
    [InlineData(1, new long[] { 5 })]
    [InlineData(3, new long[] { 5, 4, 3 })]
    public async Task Members_of_a_batch_expire_one_by_one_and_their_entry_states_format_9(int kept, long[] versions)
    {
        var hand = await AcrossLedgersAsync();
        var builder = Builder(hand.Stored).WithRetention(r => r.Category<Wallet>(Retention.Last(kept)).Every = Timeout.InfiniteTimeSpan);
        await using (var book = await builder.OpenAsync())
            await book.Expiry!.WorkAsync(rests: false, default);
        await using var reopened = await Builder(hand.Stored).OpenAsync();
        Assert.Equal(14, await reopened.AmountOf("alice"));
        Assert.Equal(versions, await KeptVersionsAsync(reopened));
        var first = (await (await hand.Stored.ReadJournalAsync(new PartitionId(1), default))!.ReadLedgersAsync(default))[0];
        Assert.Equal(9, (await (await hand.Stored.Ledgers.OpenAsync(first.Stored)).ReadAsync(new EntryId(0))).Data.Span[1]);
    }

    [Theory]
    [InlineData(0, 10, 8)] // after the commit of the last member that the ledger stores
    [InlineData(0, 7, 7)] // that is not durable yet
    [InlineData(3, 10, 10)]
    public async Task Events_expire_only_when_readers_have_passed_their_commits(int first, int head, int expected)
    {
        var journal = (await AcrossLedgersAsync()).Participant;
        var (entry, survey) = (journal.Entries.Single(each => each.Frame.First.Value == first), new LedgerSurvey(_ => true));
        await survey.RunAsync(journal.Reader.ReadAsync(entry.Frame.First, entry.Frame.Next, default), _ => default, default);
        Assert.Equal(expected, (await survey.Late.EndAsync(journal.Reader, entry.Frame.Next, new JournalOffset(head), default)).Value);
    }

    /// <summary>The participant prepares three members in one ledger, and two in the next, where it commits all five.</summary>
    private static async Task<HandBook> AcrossLedgersAsync()
    {
        var book = await CreateAsync();
        await book.Participant.Prepare(1, Alice).Prepare(2, Alice).Prepare(3, Alice).RollAsync();
        await book.Participant.Prepare(4, Alice).Prepare(5, Alice).Commit(1, 2, 3, 4, 5).TakePointAsync();
        book.Coordinator.Decide(1).Decide(2).Decide(3).Decide(4).Decide(5).End(1, 2, 3, 4, 5);
        return await book.CloseAsync();
    }

    private static async Task<List<long>> KeptVersionsAsync(Book book)
    {
        var versions = new List<long>();
        var gone = await Assert.ThrowsAsync<DaybookException>(async () =>
        {
            await foreach (var recorded in book.Streams.ReadAsync(new StreamId(Alice), direction: ReadDirection.Backwards))
                versions.Add(recorded.Version.Value);
        });
        Assert.Equal(ErrorCode.Truncated, gone.Code);
        return versions;
    }
}
