using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Tags;

/// <summary>The examples of dcb.events, with their test cases.</summary>
[Slow]
public sealed class DcbExampleTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly CourseDefined s_physics = new("physics", 2);
    private static readonly ProductDefined s_book = new("book", 10), s_pen = new("pen", 2);
    private static readonly Guid s_token = new(1, 0, 0, new byte[8]);

    private static Scenario Courses => Scenario.For(typeof(CourseHandlers));

    private static Scenario Names => Scenario.For(typeof(UsernameHandlers));

    private static Scenario SignUps => Scenario.For(typeof(SignUpHandlers));

    private static int Seeds => Tier.Size(8, soak: 100);

    [Fact]
    public async Task Course_is_defined_once_and_changes_its_capacity()
    {
        await Courses.When(new DefineCourse("physics", 2)).Then(s_physics).UnderFaults(Seeds);
        await Courses.Given(s_physics).When(new DefineCourse("physics", 9)).ThenRejected("exists");
        await Courses.When(new ChangeCapacity("physics", 3)).ThenRejected("not-found");
        await Courses.Given(s_physics).When(new ChangeCapacity("physics", 2)).ThenRejected("unchanged");
        await Courses.Given(s_physics).When(new ChangeCapacity("physics", 3)).Then(new CapacityChanged("physics", 3));
    }

    [Fact]
    public async Task Student_subscribes_to_a_course_within_the_limits_of_both()
    {
        var subscribe = new Subscribe("physics", "ada");
        await Courses.When(subscribe).ThenRejected("not-found");
        await Courses.Given(s_physics).When(subscribe).Then(new Subscribed("physics", "ada")).UnderFaults(Seeds);
        await Courses.Given(s_physics, new Subscribed("physics", "bob"), new Subscribed("physics", "cy")).When(subscribe)
            .ThenRejected("fully-booked");
        await Courses.Given(s_physics, new Subscribed("physics", "ada")).When(subscribe).ThenRejected("already-subscribed");
        var courses = Enumerable.Range(1, CourseHandlers.MostCourses)
            .SelectMany(i => new object[] { new CourseDefined($"c{i}", 9), new Subscribed($"c{i}", "ada") });
        await Courses.Given(s_physics, [.. courses]).When(subscribe).ThenRejected("too-many-courses");
    }

    [Fact]
    public async Task User_name_is_unique_until_it_was_given_up_for_three_days()
    {
        var (registered, bob) = (new AccountRegistered("1", "ada"), new RegisterAccount("2", "ada"));
        await Names.When(new RegisterAccount("1", "ada")).Then(registered);
        await Names.Given(registered).When(bob).ThenRejected("claimed");
        await Names.Given(registered).At(s_noon).When(new CloseAccount("1")).Then(new AccountClosed("1", "ada", s_noon))
            .After(TimeSpan.FromDays(2)).When(bob).ThenRejected("claimed")
            .After(TimeSpan.FromDays(1)).When(bob).Then(new AccountRegistered("2", "ada")).UnderFaults(Seeds);
        await Names.Given(registered).At(s_noon).When(new ChangeUsername("1", "eve")).Then(new UsernameChanged("1", "ada", "eve", s_noon))
            .When(new RegisterAccount("2", "eve")).ThenRejected("claimed")
            .After(TimeSpan.FromDays(3)).When(bob).Then(new AccountRegistered("2", "ada")).UnderFaults(Seeds);
    }

    [Fact]
    public async Task Products_are_sold_at_the_price_that_was_shown_in_the_last_ten_minutes()
    {
        var order = new OrderProducts(["book", "pen"], [10, 2]);
        var prices = Scenario.For(typeof(PriceHandlers)).Given(s_book, s_pen);
        await prices.When(order with { Shown = [9, 2] }).ThenRejected("outdated-price");
        await prices.And(new PriceChanged("book", 12, s_noon)).At(s_noon.AddMinutes(10)).When(order)
            .Then(new ProductsOrdered(["book", "pen"], [10, 2]))
            .ThenState<Product>("pen", pen => pen.Sold == 1)
            .After(TimeSpan.FromMinutes(1)).When(order).ThenRejected("outdated-price").UnderFaults(Seeds);
    }

    [Fact]
    public async Task Invoices_of_a_series_have_numbers_without_a_gap() =>
        await Scenario.For(typeof(InvoiceHandlers))
            .When(new CreateInvoice("2026", 10)).Then(new InvoiceCreated("2026", 1, 10)).ThenResult(1)
            .When(new CreateInvoice("2026", 0)).ThenRejected("no-amount")
            .When(new CreateInvoice("2026", 20)).Then(new InvoiceCreated("2026", 2, 20)).ThenResult(2)
            .ThenState<Invoice>(("2026", 2), invoice => invoice.Amount == 20).UnderFaults(Seeds);

    [Fact]
    public async Task Address_is_confirmed_by_its_token_once_within_an_hour()
    {
        var (initiated, confirm) = (new SignUpInitiated("ada@example.org", "4711", "Ada", s_noon),
            new ConfirmSignUp("ada@example.org", "4711"));
        await SignUps.When(confirm).ThenRejected("no-such-sign-up");
        await SignUps.Given(initiated).When(confirm with { Token = "4712" }).ThenRejected("no-such-sign-up");
        await SignUps.Given(initiated).At(s_noon.AddMinutes(61)).When(confirm).ThenRejected("token-expired");
        await SignUps.Given(initiated).At(s_noon).When(confirm).Then(new SignUpConfirmed("ada@example.org", "4711", "Ada"))
            .When(confirm).ThenRejected("token-used");
    }

    [Fact]
    public async Task Order_is_placed_once_for_each_token() =>
        await Scenario.For(typeof(PlacedOrderHandlers))
            .When(new PlaceOrder(s_token)).ThenState<Token>(s_token, token => token.IsUsed)
            .When(new PlaceOrder(s_token)).ThenRejected("resubmission").UnderFaults(Seeds);
}
