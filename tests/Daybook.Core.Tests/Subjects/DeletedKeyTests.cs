using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Subjects;

/// <summary>The keys of aggregates that are deleted.</summary>
public sealed class DeletedKeyTests
{
    private static readonly StreamId s_order = StreamId.For("order", "1");

    private readonly Shop _shop = new();

    [Fact]
    public async Task Key_of_a_deleted_aggregate_is_erased()
    {
        await using var book = await _shop.OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await book.Send(new Register("bob", "Bob", "Bonn"));

        await book.Admin.DeleteAggregatesAsync([Shop.Ann]);

        Assert.Equal([Shop.Ann.Value], await ErasedAsync());
        Assert.Equal("Bob", (await book.ReadAsync<Customer>("bob")).State?.Name);
    }

    [Fact]
    public async Task Key_stays_until_the_last_event_that_needs_it_is_deleted()
    {
        await using var book = await OrderAsync();

        await book.Admin.DeleteAggregatesAsync([Shop.Ann]);
        Assert.Empty(await ErasedAsync());
        Assert.Equal("Main Street", (await book.ReadAsync<Order>("1")).State?.Address);

        await book.Admin.DeleteAggregatesAsync([s_order]);
        Assert.Equal([Shop.Ann.Value], await ErasedAsync());
    }

    [Fact]
    public async Task Subject_that_is_not_deleted_keeps_its_key()
    {
        await using var book = await OrderAsync();

        await book.Admin.DeleteAggregatesAsync([s_order]);

        Assert.Empty(await ErasedAsync());
        Assert.IsType<Outcome.Accepted>(await book.Send(new PlaceOrder("2", "ann", "Side Street")));
    }

    private async Task<Book> OrderAsync()
    {
        var book = await _shop.OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await book.Send(new PlaceOrder("1", "ann", "Main Street"));
        return book;
    }

    private async Task<IEnumerable<string>> ErasedAsync() => (await _shop.Keys.ForgottenAsync(0)).Select(key => key.Subject);
}
