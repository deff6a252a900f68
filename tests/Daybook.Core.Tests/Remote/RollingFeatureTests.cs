using Daybook.Core.Tests.Engine;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Remote;

/// <summary>Two releases run side by side on states with tags, unique values, timers and personal data.</summary>
public sealed class RollingFeatureTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Transactions_fold_the_states_of_the_other_release(int coordinator)
    {
        var keys = new MemorySubjectKeyStore();
        await using var books = await TwoProcesses.StartAsync(
            typeof(Before.Handlers), typeof(After.Handlers), builder => builder.AddTimers().UseSubjectKeys(keys));
        var (club, member) = (TwoProcesses.KeyIn(coordinator, "club"), TwoProcesses.KeyIn(1 - coordinator, "member"));
        Assert.IsType<Outcome.Accepted>(await books[coordinator].Send(new Register(member, "ann@example.org")));
        var registered = await books[coordinator].Streams.ReadAsync(StreamId.For("member", member)).SingleAsync();

        var unchanged = new CommandOptions { ExpectedVersion = ExpectedVersion.Exactly(registered.Version) };
        var moved = new Register(member, "a@example.org");
        Assert.IsType<Outcome.Accepted>(await books[coordinator].SendAsync(moved, Books.NewId(), unchanged));
        Assert.IsType<Outcome.Rejected>(await books[coordinator].Send(new Register("other", "a@example.org")));
        Assert.Equal("a@example.org", await JoinAsync());
        Assert.Equal("a@example.org", await JoinAsync());

        Assert.Equal(new Before.Member("a@example.org"), (await books[0].ReadAsync<Before.Member>(member)).State);
        Assert.Equal(new After.Member("a@example.org", 2), (await books[1].ReadAsync<After.Member>(member)).State);
        var ofMembers = books[coordinator].Streams.ReadAllAsync(filter: new EventFilter { Category = "member" });
        Assert.Equal([1, 3, 5, 6], await ofMembers.Select(e => e.Recorded.Version.Value).ToListAsync());
        Assert.DoesNotContain(books.Log.Lines, line => line.StartsWith("Error", StringComparison.Ordinal));

        async Task<object?> JoinAsync() => Assert.IsType<Outcome.Accepted>(await books[coordinator].Send(new Join(club, member))).Result;
    }

    private static Decision Registration(Register c, CommandContext context) =>
        Decision.Emit(new Registered(c.Email)).Schedule(new Join("any", c.Member), context.Time.AddDays(1), "trial");

    private sealed record Register(string Member, [PersonalData] string? Email);

    private sealed record Join(string Club, string Member);

    [EventType("clubs.registered.v1")]
    private sealed record Registered([PersonalData] string? Email);

    [EventType("clubs.joined.v1")]
    private sealed record Joined([Tag] string Club, [Tag] string Member);

    private sealed record Club(int Size)
    {
        public static Club Create(Joined e) => new(1);

        public Club Apply(Joined e) => new(Size + 1);
    }

    private static class Before
    {
        public sealed record Member([Unique] string? Email)
        {
            public static Member Create(Registered e) => new(e.Email);

            public Member Apply(Registered e) => this with { Email = e.Email };

            public Member Apply(Joined e) => this;
        }

        public static class Handlers
        {
            public static Decision Handle(Register c, Member? member, CommandContext context) => Registration(c, context);

            public static Decision<string> Handle(Join c, Club? club, Member member) =>
                Decision.Emit(new Joined(c.Club, c.Member)).Return(member.Email ?? "nobody");
        }
    }

    private static class After
    {
        public sealed record Member([Unique] string? Email, int Clubs)
        {
            public static Member Create(Registered e) => new(e.Email, 0);

            public Member Apply(Registered e) => this with { Email = e.Email };

            public Member Apply(Joined e) => this with { Clubs = Clubs + 1 };
        }

        public static class Handlers
        {
            public static Decision Handle(Register c, Member? member, CommandContext context) => Registration(c, context);

            public static Decision<string> Handle(Join c, Club? club, Member member) =>
                Decision.Emit(new Joined(c.Club, c.Member)).Return(member.Email ?? "nobody");
        }
    }
}
