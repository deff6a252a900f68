using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Scenarios;

namespace Daybook.Testing.Tests.Scenarios;

/// <summary>Process scenarios deliver events in orders that production can have, and in no others.</summary>
public sealed class DeliveryOrderTests
{
    [Fact]
    public async Task Saga_that_expects_its_note_before_the_answers_fails()
    {
        var error = await Assert.ThrowsAsync<ScenarioException>(async () => await Expecting<Polling>(log => log == "naaa"));

        Assert.Contains("got 'poll.voted' of", error.Message, StringComparison.Ordinal);
        Assert.Contains("before it had finished 'poll.opened' of 'poll/p'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Saga_that_expects_an_answer_before_its_note_fails_in_many_orders()
    {
        await Expecting<Polling>(log => log[0] == 'a');

        var error = await Assert.ThrowsAsync<ScenarioException>(async () => await Expecting<Polling>(log => log[0] == 'a').InManyOrders());

        Assert.StartsWith("The result depends on the order of delivery. In run 2 of 20", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_orders_reach_every_result_and_are_repeatable()
    {
        List<string>[] logs = [[], []];
        foreach (var seen in logs)
        {
            await Expecting<Polling>(log =>
            {
                seen.Add(log);
                return true;
            }).InManyOrders();
        }

        Assert.Equal(["aaan", "aana", "anaa", "naaa"], logs[0].Distinct().Order());
        Assert.Equal(logs[0], logs[1]);
    }

    [Fact]
    public async Task Application_with_one_partition_has_one_order() =>
        await Expecting<Polling>(log => log == "naaa", partitions: 1).InManyOrders(4);

    [Fact]
    public async Task Reaction_in_order_is_never_overtaken() => await Expecting<OrderedPolling>(log => log == "naaa").InManyOrders(6);

    [Fact, Soak]
    public async Task Wide_saga_is_not_taken_for_an_endless_one() => await Expecting<Polling>(log => log.Length == 1301, voters: 1300);

    [Fact, Soak]
    public async Task Reaction_that_sends_under_a_lock_does_not_hang() => await Expecting<LockedPolling>(log => log == "naaa");

    private static ProcessScenario Expecting<TReaction>(Func<string, bool> holds, int partitions = 8, int voters = 3)
        where TReaction : class, IReaction => ProcessScenario
        .For(book => book.AddHandlers(typeof(Polls)).AddReaction<TReaction>().Configure(o => o.Partitions = partitions))
        .When(new OpenPoll("p", voters)).ThenState<Poll>("p", poll => holds(poll.Log));

    internal sealed record OpenPoll(string Poll, int Voters);

    internal sealed record Vote(string Voter);

    internal sealed record Note(string Poll, string Text);

    [EventType("poll.opened")]
    internal sealed record PollOpened(int Voters);

    [EventType("poll.voted")]
    internal sealed record Voted;

    [EventType("poll.noted")]
    internal sealed record Noted(string Text);

    internal sealed record Voter
    {
        public static Voter Create(Voted e) => new();
    }

    internal sealed record Poll(string Log)
    {
        public static Poll Create(PollOpened e) => new("");

        public Poll Apply(Noted e) => new(Log + e.Text);
    }

    internal static class Polls
    {
        public static Decision Handle(OpenPoll c, Poll? poll) => Decision.Emit(new PollOpened(c.Voters));

        public static Decision Handle(Vote c, Voter? voter) => Decision.Emit(new Voted());

        public static Decision Handle(Note c, Poll poll) => Decision.Emit(new Noted(c.Text));
    }

    /// <summary>Logs <c>n</c> when it has asked all voters, and <c>a</c> for each answer.</summary>
    [Reaction("polling")]
    internal class Polling : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is PollOpened or Voted;

        public virtual async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            for (var i = 0; i < (context.Event as PollOpened)?.Voters; i++)
                await context.SendAsync(new Vote($"v{i}"), $"v{i}", cancellationToken: cancellationToken);
            await context.SendAsync(new Note("p", context.Event is Voted ? "a" : "n"), "note", cancellationToken: cancellationToken);
        }
    }

    [Reaction("ordered", InOrder = true)]
    internal sealed class OrderedPolling : Polling;

    [Reaction("locked")]
    internal sealed class LockedPolling : Polling
    {
        private static readonly SemaphoreSlim s_lock = new(1);

        public override async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await s_lock.WaitAsync(cancellationToken);
            await base.ReactAsync(context, cancellationToken);
            s_lock.Release();
        }
    }
}
