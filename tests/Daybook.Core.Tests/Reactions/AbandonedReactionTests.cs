using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A reaction that the book has recorded, and that the owner lacks.</summary>
public sealed class AbandonedReactionTests
{
    [Fact]
    public void Backlog_is_reported_once_and_delivered_when_the_reaction_returns() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync(reacts: false); // only a rollback may leave a backlog
        await book.OpenAsync();
        book.IsServiceDown = true;
        await book.OrderAsync(1, 2);
        await book.OpenAsync(reacts: false);
        await AssertReportedAsync(book, true);
        await book.WaitAsync(60);
        Assert.Single(book.Log.Lines, line => line.StartsWith("Warning: The reaction or outlet 'charge'", StringComparison.Ordinal));

        book.IsServiceDown = false;
        await book.OpenAsync();
        await book.WaitAsync(10);
        Assert.Equal([1, 2], book.Charged);
        await AssertReportedAsync(book, false);
    });

    [Fact]
    public void Reaction_that_had_caught_up_is_reported_from_the_next_event_until_it_is_retired() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.OpenAsync(reacts: false);
        await book.WaitAsync(60);
        await AssertReportedAsync(book, false);
        await book.OrderAsync(2);
        await book.WaitAsync(10);
        await AssertReportedAsync(book, true);

        await book.Book.Admin.RetireReactionAsync("charge");
        await book.WaitAsync(0.1);
        await AssertReportedAsync(book, false);
        await book.OpenAsync(reacts: false);
        await AssertReportedAsync(book, false);
    });

    [Fact]
    public void Reaction_of_a_rollout_is_reported_only_if_the_rollout_does_not_finish() => ProgressBook.Run(async book =>
    {
        book.IsShared = true;
        await book.OpenAsync(reacts: false);
        var admitted = new Dictionary<string, ReactionStart> { [ProgressBook.Reaction] = ReactionStart.Now };
        await new NewReactions(book.Book.Storage.Value!, book.Book.Time).RecordAsync(admitted, default); // as another node does
        await book.OrderAsync(1);
        await book.WaitAsync(10);
        Assert.Empty(ProgressWatch.Look(book.Book));
        await book.WaitAsync(100);
        await AssertReportedAsync(book, false);
        await book.WaitAsync(30);
        await AssertReportedAsync(book, true);

        await ConsumerRegistry.Of(book.Book.Storage.Value!).RetireReactionAsync("charge", default); // as the tool does
        await book.WaitAsync(10);
        await AssertReportedAsync(book, false);
        await book.SettleAsync();
    });

    private static async Task AssertReportedAsync(ProgressBook book, bool isReported)
    {
        Assert.Equal(isReported, ProgressWatch.FindingsOf(book.Book).ContainsKey("reaction charge"));
        Assert.Equal(isReported ? 1 : 0, (await book.Book.Engine.Consumers.AbandonedAsync([], default)).Count);
    }
}
