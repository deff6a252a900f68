using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests.Offboarding;

public sealed record Enroll(string Customer, [PersonalData] string Email, string Town);

public sealed record Remind(string Customer, string Text);

[EventType("shop.enrolled.v1")]
public sealed record Enrolled([DataSubject("customer")] string Customer, [PersonalData] string? Email, [Tag("town")] string Town);

public sealed record Customer([Unique("email-taken")] string? Email)
{
    public static Customer Create(Enrolled e) => new(e.Email);
}

public sealed record Town(int Customers)
{
    public static Town Create(Enrolled _) => new(1);

    public Town Apply(Enrolled _) => new(Customers + 1);
}

/// <summary>With the rest of the shop, it leaves a tenant's keys and values in every kind of place.</summary>
public static class Customers
{
    public static Decision Handle(Enroll c, Customer? customer, CommandContext context) => Decision
        .Emit(new Enrolled(c.Customer, c.Email, c.Town)).Schedule(new Remind(c.Customer, c.Town), context.Time.AddDays(9), "remind");

    public static Decision Handle(Remind c, Customer customer) => Decision.Nothing;

    internal static DaybookBuilder Register(DaybookBuilder book) =>
        book.AddHandlers(typeof(Customers)).AddAggregate<Town>().AddTimers().AddReaction<Greeting>();

    /// <summary>All keys and values have the mark.</summary>
    internal static async Task FillAsync(RunningShop shop, string tenant, string mark)
    {
        var book = shop.Book.ForTenant(tenant);
        for (var i = 0; i < 8; i++)
        {
            await SendAsync(new Order($"{mark}{i}", 20));
            await SendAsync(new Enroll($"{mark}{i}", $"{mark}{i}@example.org", $"{mark}ville"));
        }
        for (var i = 0; i < 150; i++)
            await SendAsync(new Order($"{mark}0", 1));
        await SendAsync(new Move($"{mark}0", $"{mark}1", 1));
        Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Take($"{mark}absent", 1), new CommandId(Guid.NewGuid())));
        await book.PersonalData.ForgetAsync(StreamId.For("customer", $"{mark}7"));
        await Wait.UntilAsync(async () => (await shop.Services.GetRequiredService<IDeadLetters>().ListAsync())
            .Count(letter => letter.Stream.Value.Contains(mark, StringComparison.Ordinal)) == 8, "the greetings have failed");

        async Task SendAsync(object command) => Assert.IsType<Outcome.Accepted>(
            await book.SendAsync(command, new CommandId(Guid.NewGuid()), new CommandOptions { CorrelationId = mark }));
    }

    [Reaction("greeting")]
    private sealed class Greeting : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Enrolled;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new IOException($"No mail reaches {((Enrolled)context.Event).Town}.");
    }
}
