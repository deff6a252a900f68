using Daybook.Testing.Scenarios;

namespace Bookings.Tests;

public sealed class BookingTests
{
    private static ProcessScenario Ann => ProcessScenario.For(book => book.AddHandlersFrom<Booking>()).When(new OpenWallet("ann", 200));

    [Fact]
    public async Task Hold_expires_after_15_minutes() => await Ann.When(new Hold("b", "ann", 80, DateOnly.MaxValue))
        .After(TimeSpan.FromMinutes(14)).ThenSentNothing()
        .After(TimeSpan.FromMinutes(1)).ThenSent(new Expire("b"))
        .ThenState<Booking>("b", booking => booking.Customer is null);

    [Fact]
    public async Task Payment_charges_the_wallet_and_cancels_the_expiry() => await Ann.When(new Hold("b", "ann", 80, DateOnly.MaxValue))
        .When(new Pay("b", "ann")).ThenState<Wallet>("ann", wallet => wallet.Balance == 120)
        .After(TimeSpan.FromHours(1)).ThenSentNothing();

    [Fact]
    public async Task Payment_needs_enough_credit() => await Scenario.For<Booking>()
        .Given("ann", new WalletOpened(200)).And("b", new Held("ann", 240))
        .When(new Pay("b", "ann"))
        .ThenRejected("insufficient-credit");

    [Fact]
    public async Task List_shows_the_latest_hold_with_its_time()
    {
        var noon = new DateTimeOffset(2030, 4, 1, 12, 0, 0, TimeSpan.Zero);

        await ProjectionScenario.For(new BookingList())
            .At(noon).Given("booking/b", new Held("ann", 80))
            .After(TimeSpan.FromHours(1)).Given("booking/b", new Expired(), new Held("bob", 90), new Paid("bob"))
            .Then("b", new BookingRow("b", "bob", 90, noon.AddHours(1), IsPaid: true));
    }
}
