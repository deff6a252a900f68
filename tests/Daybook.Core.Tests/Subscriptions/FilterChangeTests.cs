using Daybook.Core.Tests.Timers;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>A filter of types follows an event to its next version.</summary>
public sealed class FilterChangeTests
{
    private const string First = "bill.paid.v1", Second = "bill.paid.v2", Sibling = "bill.waived.v1";

    [Theory]
    [InlineData(First)]
    [InlineData($"{First} {Second}")]
    [InlineData(Second)]
    public void Subscription_continues_with_both_versions_whichever_it_names(string types) => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddEvent<Paid>());
        await book.AppendAsync("bill/done", First);
        await book.AppendAsync("bill/waiting", First);
        Assert.Equal(["bill/done", "bill/waiting"], await TakeAsync(book, 2, First));
        await book.OpenAsync(builder => builder.AddEvent<PaidIn>().AddUpcast<Paid, PaidIn>(_ => new PaidIn("EUR")));
        await book.AppendAsync("bill/other", "other");
        await book.AppendAsync("bill/new", Second);
        Assert.Equal(["bill/waiting", "bill/new"], await TakeAsync(book, 2, types.Split(' ')));
    });

    [Fact]
    public void Types_that_are_upcast_to_the_same_one_do_not_select_each_other() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddUpcast<Paid, PaidIn>(_ => new PaidIn("EUR"))
            .AddUpcast<Waived, PaidIn>(_ => new PaidIn(null)));
        foreach (var type in new[] { First, Sibling, Second })
            await book.AppendAsync("bill/1", type);
        Assert.Equal([First, Second], await TypesAsync(First));
        Assert.Equal([First, Sibling, Second], await TypesAsync(Second));

        ValueTask<List<string>> TypesAsync(string type) =>
            book.Book.Streams.ReadAllAsync(filter: new EventFilter { Types = [type] }).Select(e => e.Recorded.Type).ToListAsync();
    });

    [Fact]
    public void Filter_may_gain_a_type_and_loses_only_one_that_is_ignored() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder);
        var narrow = TakeAsync(book, 1, "a").AsTask();
        await book.WaitAsync(2);
        var wide = TakeAsync(book, 1, "a", "b").AsTask();
        await book.WaitAsync(0.1);
        await book.AppendAsync("log/1", "b");
        Assert.Equal(ErrorCode.InvalidArgument, (await Assert.ThrowsAsync<DaybookException>(() => narrow)).Code);
        Assert.Equal(["log/1"], await wide);
        await Assert.ThrowsAsync<DaybookException>(() => TakeAsync(book, 1, "b").AsTask());
        await book.OpenAsync(builder => builder.Ignore("a"));
        Assert.Equal(["log/1"], await TakeAsync(book, 1, "b"));
    });

    /// <summary>The last event is not acknowledged.</summary>
    private static ValueTask<List<string>> TakeAsync(SimulatedBook book, int count, params string[] types) => book.Book.Streams
        .SubscribeAsync("receipts", new EventFilter { Types = types }).Take(count).Select(e => e.Recorded.Stream.Value).ToListAsync();

    [EventType(First)]
    public sealed record Paid;

    [EventType(Sibling)]
    public sealed record Waived;

    [EventType(Second)]
    public sealed record PaidIn(string? Currency);
}
