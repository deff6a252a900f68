using Daybook.Core.Tests.Timers;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Commands;

/// <summary>A recorded outcome wins for commands with tags, unique values and personal data, and for timers and reactions.</summary>
public sealed class RetriedFeatureTests
{
    [Fact]
    public void J5_retry_gets_the_encrypted_outcome_of_a_transaction_also_after_a_restart() => SimulatedBook.Run(async book =>
    {
        var keys = new MemorySubjectKeyStore();
        Task OpenAsync() => book.OpenAsync(
            builder => builder.AddHandlers(typeof(Members)).AddAggregate<Club>().UseSubjectKeys(keys).AddBehavior<Gate>(), partitions: 4);
        ValueTask<Outcome> JoinAsync(string member) =>
            book.Book.SendAsync(new Join(member, "chess", "ann@example.org"), CommandId.From("tests", member));
        await OpenAsync();
        Outcome[] first = [await JoinAsync("ann"), await JoinAsync("eve")];
        Assert.Equal(new Card("ann@example.org"), Assert.IsType<Outcome.Accepted>(first[0]).Result);
        Assert.IsType<Outcome.Rejected>(first[1]);

        await OpenAsync();
        book.Gate.Before = (_, _) => Task.FromResult<string?>("limit");
        Assert.Equal(first, new[] { await JoinAsync("ann"), await JoinAsync("eve") });
        Assert.Equal("limit", Assert.IsType<Outcome.Rejected>(await JoinAsync("bob")).Reason);

        await book.Book.PersonalData.ForgetAsync(StreamId.For("member", "ann"));
        Assert.Equal(new Card(null), Assert.IsType<Outcome.Accepted>(await JoinAsync("ann")).Result);
    });

    [Fact]
    public void J5_timers_and_reactions_get_the_outcome_of_an_attempt_that_used_up_a_limit() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddHandlers(typeof(SeatHandlers)).AddTimers().AddBehavior<Once>().AddReaction<Buyer>());
        await book.SendAsync(new Hold("a1", "ann", book.Time.GetUtcNow()), new CommandOptions { Tenant = "north" });
        await book.WaitAsync(60);
        Assert.Equal(new Seat(null, true), (await book.Book.ReadAsync<Seat>("a1")).State);
        Assert.Equal([nameof(Outcome.Accepted)], book.Notes);
        Assert.All(book.Book.Projections.Status, status => Assert.Equal(ProjectionState.Running, status.State));
    });

    /// <summary>Loses the outcome of each first attempt, and rejects the second.</summary>
    [Authorizes(false)]
    private sealed class Once : ICommandBehavior
    {
        private readonly HashSet<CommandId> _seen = [];

        public async ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            if (!_seen.Add(id))
                return new Outcome.Rejected(id, "limit", null);
            var outcome = await next(options);
            return command is Hold ? outcome : throw new TimeoutException();
        }
    }

    [Reaction("buyer")]
    private sealed class Buyer(List<string> notes) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Released;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            notes.Add((await context.SendAsync(new Buy("a1"), cancellationToken: cancellationToken)).GetType().Name);
    }

    private sealed record Join(string Member, string Club, [PersonalData] string? Email);

    private sealed record Card([PersonalData] string? Email);

    [EventType("clubs.joined.v1")]
    private sealed record Joined([Tag, DataSubject] string Member, [Tag] string Club, [PersonalData] string? Email);

    private sealed record Member([Unique] string? Email)
    {
        public static Member Create(Joined e) => new(e.Email);
    }

    private sealed record Club(int Size)
    {
        public static Club Create(Joined e) => new(1);

        public Club Apply(Joined e) => new(Size + 1);
    }

    private static class Members
    {
        public static Decision<Card> Handle(Join c, Member? member) =>
            Decision.Emit(new Joined(c.Member, c.Club, c.Email)).Return(new Card(c.Email));
    }
}
