using System.Text;
using System.Text.Json;
using Daybook.Core.Tests.Engine;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Subjects;

public sealed class SealingTests
{
    [Fact]
    public async Task Events_hold_no_personal_data_however_they_are_written()
    {
        await using var book = await new Shop().OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        var ordered = Assert.IsType<Outcome.Accepted>(await book.Send(new PlaceOrder("1", "ann", "Elm Street 1")));
        await book.PositionsOfAsync(ordered); // the other partition of the transaction has its event then
        var ready = new EventData("shop.renamed.v1", "{\"NAME\":\"Ann\"}"u8.ToArray());
        var id = Books.NewId();
        foreach (var stream in new[] { Shop.Ann, new StreamId("no-aggregate") })
            Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(stream, ExpectedVersion.Any, new[] { ready }, Books.NewId()));
        var appended = await book.Streams.AppendAsync(new StreamId("other"), ExpectedVersion.Any, new[] { ready }, id);
        Assert.Equal(appended, await book.Streams.AppendAsync(new StreamId("other"), ExpectedVersion.Any, new[] { ready }, id));

        var events = await book.Streams.ReadAllAsync().ToListAsync();
        Assert.Equal(5, events.Count);
        foreach (var read in events)
        {
            var body = Encoding.UTF8.GetString(read.Recorded.Data.Span);
            Assert.All(["\"Ann\"", "\"Bonn\"", "Elm "], text => Assert.DoesNotContain(text, body, StringComparison.Ordinal));
        }
        Assert.Equal(3, events.Count(read => read.Deserialize() is Renamed { Name: "Ann" }));
    }

    [Fact]
    public async Task Event_about_two_people_keeps_what_it_has_of_the_other()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddEvent<Sold>().OpenAsync();
        var sold = new Sold(7, 8, "Ann", new Parcel("Elm Street 1", "Bob"), 3);
        var stored = new EventData("shop.sold.v1", JsonSerializer.SerializeToUtf8Bytes(sold, JsonSerializerOptions.Web));
        await book.Streams.AppendAsync(new StreamId("sales"), ExpectedVersion.Any, new[] { stored }, Books.NewId());
        Assert.Equal(sold, await ReadAsync());
        await book.PersonalData.ForgetAsync(StreamId.For("person", "8"));
        Assert.Equal(sold with { To = null }, await ReadAsync());
        await book.PersonalData.ForgetAsync(StreamId.For("person", "7"));
        Assert.Equal(sold with { To = null, SellerName = "nobody" }, await ReadAsync());

        async Task<object> ReadAsync() =>
            (await book.Streams.ReadAllAsync(filter: new EventFilter { Types = [stored.Type] }).SingleAsync()).Deserialize();
    }

    [Fact]
    public async Task Values_without_a_person_need_no_key()
    {
        await using var book = await new Shop().OpenAsync();
        await book.Send(new Register("ann", null, "(erased)"));
        Assert.Equal("""{"name":null,"city":"(erased)"}""",
            Encoding.UTF8.GetString((await book.Streams.ReadAllAsync().SingleAsync()).Recorded.Data.Span));
    }

    [Fact]
    public async Task Scenarios_compare_what_was_encrypted() => await Scenario.For(typeof(CustomerHandlers))
        .Given<Customer>("ann", new Registered("Ann", "Bonn"))
        .When(new Rename("ann", "Anna")).Then<Customer>("ann", new Renamed("Anna"))
        .ThenState<Customer>("ann", customer => customer == new Customer("Anna", "Bonn"))
        .When(new PlaceOrder("1", "ann", "Elm Street 1")).Then<Order>("1", new Ordered("ann", "Elm Street 1"))
        .UnderFaults(seeds: 30);

    [Fact]
    public async Task Scenarios_of_projections_have_personal_data() => await ProjectionScenario.For(new Addresses())
        .Given("order/1", new Ordered("ann", "Elm Street 1"))
        .Then("customer/ann", new Addressee(1, "Elm Street 1"));
}

public sealed record Parcel([PersonalData] string? Street, string Receiver);

[EventType("shop.sold.v1", ChangesState = false)]
public sealed record Sold(
    [DataSubject("person")] int Seller, [DataSubject("person")] int Buyer,
    [PersonalData(Subject = nameof(Sold.Seller), Replacement = "nobody")] string SellerName,
    [PersonalData(Subject = nameof(Sold.Buyer))] Parcel? To, int Count);
