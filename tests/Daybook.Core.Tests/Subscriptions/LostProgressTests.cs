using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Expiry;

namespace Daybook.Core.Tests.Subscriptions;

#pragma warning disable DAYBOOK900 // plumbing for providers

/// <summary>Subscriptions of a book whose store has lost the end of its journals.</summary>
public sealed class LostProgressTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Subscription_that_counts_lost_records_goes_back_into_the_journals(bool hasHistory)
    {
        await using var book = new MeteredBook();
        await book.OpenAsync();
        await book.FillAsync(rounds: 1);
        var head = await book.Book.Streams.HeadAsync();
        await book.CloseAsync();
        var state = new SubscriptionState
        {
            Filter = "all", Position = head.With(default, new ReadPlace(new JournalOffset(900))).ToString(),
            Parked = [new(0, 1, "meter/kept", 1, "why", default), new(0, 800, "meter/lost", 1, "why", default)],
        };
        await book.Coordinator.CreateAsync("subscriptions/s", state.ToBytes());
        var history = """{"format":1,"epoch":0,"history":[[0,0],[5,2],[9,900]]}"""u8.ToArray();
        if (hasHistory)
            await book.Coordinator.CreateAsync("subscription-progress/s.0", history);

        await BookRollback.RewindSubscriptionsAsync(book.Ledgers, book.Coordinator);

        var ends = await BookRollback.ReadEndsAsync(book.Ledgers, book.Coordinator);
        state = SubscriptionState.Parse((await book.Coordinator.ReadAsync("subscriptions/s"))!);
        Assert.Equal(head.With(default, new ReadPlace(hasHistory ? new JournalOffset(2) : ends[0])).ToString(), state.Position);
        Assert.Equal("meter/kept", Assert.Single(state.Parked).Stream);
    }

    [Fact]
    public async Task Parked_event_that_the_journal_has_lost_loses_its_letter()
    {
        await using var book = new MeteredBook();
        await book.OpenAsync();
        await book.FillAsync(rounds: 1);
        var (head, first) = (await book.Book.Streams.HeadAsync(), (await book.Book.Streams.ReadAllAsync().FirstAsync()).Recorded);
        await book.CloseAsync();
        var state = new SubscriptionState { Filter = "all", Position = head.ToString(), HasLetters = true };
        await book.Coordinator.CreateAsync("subscriptions/s", state.ToBytes());
        var (letters, name) = (new LetterStore(book.Coordinator), LetterKey.OfSubscription("s"));
        var lost = first with { Stream = new StreamId("meter/lost"), Position = new Position(default, new JournalOffset(800)) };
        foreach (var recorded in (RecordedEvent[])[first, lost])
        {
            var parts = LetterContent.Split(recorded);
            var letter = LetterRecord.Of(name, recorded, parts, new LetterFailure(1, default, "why"));
            await letters.CreateAsync(LetterKey.Of(name, recorded.Stream, recorded.Version, new PartitionMap(1)), letter, parts, default);
        }

        await BookRollback.RewindSubscriptionsAsync(book.Ledgers, book.Coordinator);

        await book.OpenAsync();
        Assert.Equal(first.Stream, Assert.Single(await book.Book.Streams.ParkedAsync("s")).Stream);
    }
}
