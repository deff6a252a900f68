using Daybook.Core.Tests.Engine;
using Daybook.Projections;

namespace Daybook.Core.Tests.Subjects;

public sealed class ForgettingTests
{
    private readonly Shop _shop = new();

    [Fact]
    public async Task Forgotten_subject_is_read_as_erased_now_and_after_a_restart()
    {
        await using (var book = await _shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Ann", "Bonn"));
            await book.Send(new Register("bob", "Bob", "Ulm"));
            await book.Send(new PlaceOrder("1", "ann", "Elm Street 1"));
            Assert.Equal(new Customer("Ann", "Bonn"), (await book.ReadAsync<Customer>("ann")).State);
            Assert.Equal(new Order("ann", "Elm Street 1"), (await book.ReadAsync<Order>("1")).State);

            await book.PersonalData.ForgetAsync(Shop.Ann);
            await ExpectErasedAsync(book);
        }
        await using var reopened = await _shop.OpenAsync();
        await ExpectErasedAsync(reopened);
    }

    [Fact]
    public async Task Commands_go_on_without_personal_data_of_the_forgotten()
    {
        await using var book = await _shop.OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await book.PersonalData.ForgetAsync(Shop.Ann);

        var refused = Assert.IsType<Outcome.Rejected>(await book.Send(new Rename("ann", "Anna")));
        Assert.Equal("forgotten", refused.Reason);
        Assert.Contains("customer/ann", refused.Detail, StringComparison.Ordinal);
        Assert.IsType<Outcome.Rejected>(await book.Send(new PlaceOrder("1", "ann", "Elm Street 1"))); // of two aggregates

        Assert.IsType<Outcome.Accepted>(await book.Send(new Rename("ann", null)));
        Assert.IsType<Outcome.Accepted>(await book.Send(new Discount("ann", 5)));
        Assert.IsType<Outcome.Accepted>(await book.Send(new PlaceOrder("1", "ann", null)));
        Assert.Equal(new Customer(null, "(erased)", 5), (await book.ReadAsync<Customer>("ann")).State);
    }

    [Fact]
    public async Task Command_that_waits_for_a_key_has_one_effect()
    {
        await using var book = await _shop.OpenAsync();
        var commands = Enumerable.Range(0, 100).Select(i => book.Send(new Register($"c{i}", $"Name {i}", "Bonn")).AsTask());
        Assert.All(await Task.WhenAll(commands), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        Assert.Equal(100, await book.Streams.ReadAllAsync().CountAsync());
    }

    [Fact]
    public async Task Events_of_a_subject_are_listed_and_proved_to_be_erased()
    {
        await using (var before = await _shop.OpenUnmarkedAsync())
            await before.Send(new RegisterOpenly("ann", "Ann"));
        await using var book = await _shop.OpenAsync();
        await book.Send(new Rename("ann", "Anna"));
        await book.Send(new Discount("ann", 5));
        await book.Send(new PlaceOrder("1", "ann", "Elm Street 1"));
        await book.Send(new Register("bob", "Bob", "Ulm"));

        string[] expected = ["shop.ordered.v1 Encrypted", "shop.registered.v1 Plain", "shop.renamed.v1 Encrypted"];
        Assert.Equal(expected, await ListAsync(book));
        await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal(["shop.ordered.v1 Erased", "shop.renamed.v1 Erased"], await ListAsync(book));
        Assert.Equal("[redacted]", (await book.ReadAsync<Customer>("ann", new StreamVersion(1))).State?.Name);
    }

    [Fact]
    public async Task Every_partition_records_the_erasure_behind_all_that_projections_have_read()
    {
        await using var book = await _shop.OpenAsync(builder => builder.AddProjection<Addresses, Addressee>());
        await book.Send(new Register("ann", "Ann", "Bonn"));
        for (var i = 0; i < 20; i++)
            await book.Send(new PlaceOrder($"{i}", "ann", "Elm Street 1"));

        var forgotten = await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal(3, forgotten.Positions.Count);
        foreach (var position in forgotten.Positions)
            await book.Projections.WaitForAsync("addresses", position);
        Assert.Equal(new Addressee(0, null), await book.ReadModel<Addressee>().GetAsync("customer/ann"));
    }

    [Fact]
    public async Task Subject_that_the_book_does_not_know_can_be_forgotten_by_force_and_twice()
    {
        await using var book = await _shop.OpenAsync();
        var first = await book.PersonalData.ForgetAsync(Shop.Ann, new RemovalOptions { Force = true });
        Assert.Equal(first.At, (await book.PersonalData.ForgetAsync(Shop.Ann)).At);
        Assert.IsType<Outcome.Rejected>(await book.Send(new Register("ann", "Ann", "Bonn")));
    }

    private static async Task ExpectErasedAsync(Book book)
    {
        Assert.Equal(new Customer(null, "(erased)"), (await book.ReadAsync<Customer>("ann")).State);
        Assert.Equal(new Customer("Bob", "Ulm"), (await book.ReadAsync<Customer>("bob")).State);
        Assert.Equal(new Order("ann", null), (await book.ReadAsync<Order>("1")).State);
    }

    private static async Task<IEnumerable<string>> ListAsync(Book book) =>
        (await book.PersonalData.EventsOfAsync(Shop.Ann).Select(found => $"{found.Recorded.Type} {found.State}").ToListAsync()).Order(
            StringComparer.Ordinal);
}

public sealed record Addressee(int Orders, string? Last);

[Projection("addresses", Version = 1)]
public sealed class Addresses : IDocumentProjection<Addressee>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
    {
        Ordered e => [$"customer/{e.Buyer}"],
        DataSubjectForgotten e => [e.Subject],
        _ => [],
    };

    public Addressee? Apply(string key, Addressee? document, ProjectedEvent projected) =>
        projected.Body is Ordered e ? new((document?.Orders ?? 0) + 1, e.Address) : new(0, null);
}
