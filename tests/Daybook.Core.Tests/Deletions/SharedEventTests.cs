using Daybook.Core.Tests.Tenants;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Deletions;

/// <summary>A member's <see cref="Joined"/> also belongs to a squad, but readers of all events get it from the member's stream.</summary>
[Slow]
public sealed class SharedEventTests
{
    private const string Motto = "hushhushhush";

    private static readonly StreamId s_ann = new("member/ann");
    private static readonly StreamId s_red = new("squad/red");

    [Fact]
    public void Read_model_that_is_behind_or_new_gets_it_once_for_the_other_aggregate() => ClubBook.Run(async club =>
    {
        await club.Book.Admin.PauseConsumerAsync("squad");
        await club.AcceptAsync(club.Book, new Join("ann", "a", "red"), new Join("bob", "b", "red"), new Join("cy", "c", "blue"));

        await club.Book.Admin.DeleteAggregatesAsync([s_ann, new("squad/blue")], new RemovalOptions { Force = true });
        await club.Book.Admin.ResumeConsumerAsync("squad");

        for (var opened = 0; opened < 2; opened++, await club.ReopenAsync())
        {
            await club.PassAsync(5);
            var squads = await club.Book.ReadModel<Squad>().QueryAsync().ToListAsync();
            Assert.Equal([("red", 2)], squads.Select(squad => (squad.Key, squad.Value.Size)));
            Assert.Equal(["bob", "cy"], await club.Book.ReadModel<Member>().QueryAsync().Select(member => member.Key).ToListAsync());
            Assert.Null((await club.Book.ReadAsync<Member>("ann")).State);
            Assert.Empty(await club.Book.Streams.ReadAsync(s_ann).ToListAsync());
        }
    }, book => book.AddReadModel<Squad>().AddReadModel<Member>());

    [Theory, InlineData(true), InlineData(false)]
    public void It_goes_with_the_last_of_its_aggregates(bool ownStreamFirst) => ClubBook.Run(async club =>
    {
        await CheerAsync(club);

        await club.Book.Admin.DeleteAggregatesAsync([ownStreamFirst ? s_ann : s_red]);
        Assert.NotEmpty(await club.SearchAsync(Motto));
        var last = await club.Book.Admin.DeleteAggregatesAsync([ownStreamFirst ? s_red : s_ann]);

        Assert.Empty(last.Copies);
        Assert.Empty(await club.SearchAsync(Motto));
    }, book => book.AddHandlers(typeof(CheerHandlers)).AddEvent<Cheered>());

    [Fact]
    public void Redaction_in_the_other_aggregate_reaches_it() => ClubBook.Run(async club =>
    {
        await CheerAsync(club);
        await club.Book.Admin.DeleteAggregatesAsync([s_ann]);

        await club.Book.Admin.RedactAsync(new RedactionRequest(s_red, [2], [new("motto"), new("isLoud")], "Ticket 1"));

        Assert.Empty(await club.SearchAsync(Motto));
        var mottos = await club.Book.Streams.ReadAllAsync().Select(e => e.Deserialize()).OfType<Cheered>().ToListAsync();
        Assert.Equal([new("red", "[redacted]", IsLoud: false), new("red", "forward")], mottos);
    }, book => book.AddHandlers(typeof(CheerHandlers)).AddEvent<Cheered>());

    [Fact]
    public void Its_dead_letter_goes_with_the_last_of_its_aggregates() => ClubBook.Run(async club =>
    {
        await CheerAsync(club);
        await club.PassAsync(5);

        await club.Book.Admin.DeleteAggregatesAsync([s_ann]);
        Assert.Equal(2, (await club.Book.DeadLetters.ListAsync()).Count);
        await club.Book.Admin.DeleteAggregatesAsync([s_red]);

        Assert.Empty(await club.Book.DeadLetters.ListAsync());
        Assert.Empty(await club.SearchAsync(Motto));
    }, book => book.AddHandlers(typeof(CheerHandlers)).AddEvent<Cheered>().AddReaction<Deaf>());

    [Fact]
    public void It_expires_under_the_policies_of_its_aggregates() => ClubBook.Run(async club =>
    {
        await CheerAsync(club);
        await club.AcceptAsync(club.Book, new Cheer("ann", "later"));
        await club.Book.Admin.DeleteAggregatesAsync([s_ann]);
        await club.ReopenAsync();

        await club.PassAsync(TimeSpan.FromHours(3));

        Assert.Empty(await club.SearchAsync(Motto));
    }, book => book.AddHandlers(typeof(CheerHandlers)).AddEvent<Cheered>()
        .WithRetention(policies => policies.Category<Member>(Retention.Last(1)).Category<Squad>(Retention.Last(1))));

    private static Task CheerAsync(ClubBook club) => club.AcceptAsync(club.Book, new Join("ann", "a", "red"), new Cheer("ann", Motto));

    public sealed record Cheer(string Member, string Motto);

    [EventType("club.cheered", ChangesState = false)]
    public sealed record Cheered([Tag("squad")] string Squad, string Motto, bool IsLoud = true);

    [Reaction("deaf", Start = ReactionStart.Beginning)]
    public sealed class Deaf : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Cheered;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new IOException("Too loud.");
    }

    public static class CheerHandlers
    {
        public static Decision Handle(Cheer c, Member member) =>
            Decision.On(c.Member).Emit(new Cheered("red", c.Motto)).On(c.Member).Emit(new Cheered("red", "forward"));
    }
}
