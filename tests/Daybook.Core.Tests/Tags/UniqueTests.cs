using Daybook.Core.Tests.Engine;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Tags;

/// <summary>Values that no two aggregates share.</summary>
public sealed class UniqueTests
{
    private static readonly Joined s_ada = new("ada@example.org", 1), s_bob = new("bob@example.org", 2);

    private static Scenario Members => Scenario.For(typeof(MemberHandlers));

    private static int Seeds => Tier.Size(8, soak: 100);

    [Fact]
    public async Task Value_of_another_aggregate_is_rejected_until_it_is_free()
    {
        await Members.When(new Join("ada", "ada@example.org", 1)).Then("ada", s_ada)
            .When(new Join("bob", "ada@example.org", 2)).ThenRejected("email-taken")
            .When(new Join("bob", "bob@example.org", 1)).ThenRejected("not-unique")
            .When(new Join("bob", "bob@example.org", 2)).Then("bob", s_bob)
            .When(new Write("bob", "ada@example.org")).ThenRejected("email-taken")
            .When(new Write("ada", null)).Then("ada", new EmailChanged(null))
            .When(new Write("bob", "ada@example.org")).Then("bob", new EmailChanged("ada@example.org"))
            .When(new Write("ada", "bob@example.org")).Then("ada", new EmailChanged("bob@example.org"))
            .UnderFaults(Seeds);
    }

    [Fact]
    public async Task Two_aggregates_exchange_their_values_in_one_decision() =>
        await Members.Given("ada", s_ada).And("bob", s_bob).When(new Exchange("ada", "bob"))
            .Then("ada", new EmailChanged("bob@example.org")).And("bob", new EmailChanged("ada@example.org"))
            .When(new Join("cy", "ada@example.org", 3)).ThenRejected("email-taken").UnderFaults(Seeds);

    [Fact]
    public async Task T13_one_of_many_that_want_a_value_together_gets_it()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(MemberHandlers)).OpenAsync();
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 100).Select(i => book.Insist(new Join($"m{i}", $"{i % 7}@example.org", i))));
        Assert.Equal(7, outcomes.Count(outcome => outcome is Outcome.Accepted));
        var refused = outcomes.OfType<Outcome.Rejected>().First();
        Assert.Equal("email-taken", refused.Reason);
        Assert.Equal("Another 'member' has this Email.", refused.Detail);
        Assert.Equal(7, await book.Streams.ReadAllAsync().CountAsync()); // claims are no events of the application
    }

    [Theory]
    [InlineData("", 1, "is empty")]
    [InlineData("x", 300, "300 characters")]
    [InlineData("x\n", 1, "control character")]
    public async Task J10_invalid_value_is_the_error_of_the_sender(string part, int times, string why)
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(MemberHandlers)).OpenAsync();
        var email = string.Concat(Enumerable.Repeat(part, times));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Join("ada", email, 1)));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(["Email", why], text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Owner_of_a_value_does_not_count_against_the_limit_of_a_transaction()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(MemberHandlers))
            .Configure(options => options.MaxStreamsPerTransaction = 3).OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Join("ada", "ada@example.org", 1)));
        Assert.IsType<Outcome.Rejected>(await book.Send(new Join("bob", "ada@example.org", 2)));
    }

    [EventType("members.joined.v1")]
    public sealed record Joined(string Email, int Number);

    [EventType("members.email-changed.v1")]
    public sealed record EmailChanged(string? Email);

    public sealed record Member([Unique("email-taken")] string? Email, [Unique] int Number)
    {
        public static Member Create(Joined e) => new(e.Email, e.Number);

        public Member Apply(EmailChanged e) => this with { Email = e.Email };
    }

    public sealed record Join(string Member, string Email, int Number);

    public sealed record Write(string Member, string? Email);

    public sealed record Exchange(string One, string Other);

    public static class MemberHandlers
    {
        public static Decision Handle(Join c, Member? member) =>
            member is null ? Decision.Emit(new Joined(c.Email, c.Number)) : Decision.Reject("joined");

        public static Decision Handle(Write c, Member member) => Decision.Emit(new EmailChanged(c.Email));

        public static Decision Handle(Exchange c, Member one, Member other) =>
            Decision.On(c.One).Emit(new EmailChanged(other.Email)).On(c.Other).Emit(new EmailChanged(one.Email));
    }
}
