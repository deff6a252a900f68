using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;

namespace Daybook.Testing.Tests.Scenarios;

public sealed class ReactionScenarioTests
{
    private static ReactionScenario GivenAlice => For(new Welcome()).Given("purse/alice", new Opened("EUR"), new Deposited(1));

    [Fact]
    public async Task Right_commands_hold_and_a_second_delivery_adds_none() =>
        await GivenAlice.Given("purse/bob", new Opened("EUR")).DeliveredTwice().ThenSent(new Deposit("alice", 5), new Deposit("bob", 5));

    [Fact]
    public async Task Commands_that_follow_from_those_of_the_reaction_count_too() =>
        await For(new Interest(below: 4)).Given("purse/alice", new Opened("EUR"), new Deposited(1))
            .ThenSent(new Deposit("alice", 2), new Deposit("alice", 3), new Deposit("alice", 4));

    [Fact]
    public async Task Wrong_command_is_shown_beside_the_right_one()
    {
        var failure = await Assert.ThrowsAsync<ScenarioException>(async () => await GivenAlice.ThenSent(new Deposit("alice", 6)));
        Assert.Equal("""
            The reaction did not send what was expected.
            expected
              > Deposit {"purse":"alice","amount":6}
            actual
              > Deposit {"purse":"alice","amount":5}

            """.ReplaceLineEndings("\n"), failure.Message);
        await Assert.ThrowsAsync<ScenarioException>(async () => await GivenAlice.ThenSentNothing());
    }

    [Fact]
    public async Task Reaction_that_sends_under_new_ids_is_found_by_a_second_delivery()
    {
        ReactionScenario Careless() => For(new Careless()).Given("purse/alice", new Opened("EUR"));
        await Careless().ThenSent(new Deposit("alice", 5));
        await Assert.ThrowsAsync<ScenarioException>(async () => await Careless().DeliveredTwice().ThenSent(new Deposit("alice", 5)));
    }

    [Fact]
    public async Task Reaction_that_never_comes_to_rest_is_found()
    {
        var failure = await Assert.ThrowsAsync<ScenarioException>(async () =>
            await For(new Interest(below: int.MaxValue)).Given("purse/alice", new Opened("EUR"), new Deposited(1)).ThenSentNothing());
        Assert.Contains("does not become idle", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Event_that_the_reaction_cannot_take_parks_it_and_the_line_is_shown()
    {
        await For(new Failing()).Given("purse/alice", new Opened("EUR")).ThenParked("no mail server");
        var failure = await Assert.ThrowsAsync<ScenarioException>(
            async () => await For(new Failing()).Given("purse/alice", new Opened("EUR")).ThenSentNothing());
        Assert.Matches(@"no mail server(.|\n)*\n   at .*ReactAsync in .*ReactionScenarioTests\.cs:line \d+$", failure.Message);
    }

    private static ReactionScenario For<TReaction>(TReaction reaction)
        where TReaction : class, IReaction => ReactionScenario.For(reaction, book => book.AddHandlers(typeof(PurseHandlers)));

    private static string PurseOf(ReactionContext context) => context.Recorded.Stream.Value["purse/".Length..];

    [Reaction("welcome")]
    private sealed class Welcome : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Deposit(PurseOf(context), 5), cancellationToken: cancellationToken);
    }

    [Reaction("interest")]
    private sealed class Interest(int below) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Deposited deposited && deposited.Amount < below;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Deposit(PurseOf(context), ((Deposited)context.Event).Amount + 1),
                cancellationToken: cancellationToken);
    }

    [Reaction("careless")]
    private sealed class Careless : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.Book.SendAsync(new Deposit(PurseOf(context), 5), new CommandId(Guid.NewGuid()),
                cancellationToken: cancellationToken);
    }

    [Reaction("failing")]
    private sealed class Failing : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => true;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("no mail server");
    }
}
