using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Remote;

/// <summary>A process of a new release joins a book that another process owns.</summary>
public sealed class AdmissionTests : IAsyncLifetime
{
    private readonly Rollout _rollout = new();
    private readonly MemorySubjectKeyStore _keys = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _rollout.DisposeAsync();

    [Fact]
    public async Task Renamed_state_is_refused_before_anything_is_recorded_even_if_its_events_are_encrypted()
    {
        await JoinAsync(await _rollout.StartAsync(Plain), "ada");
        var before = await ShapeRecords.ReadAsync(_rollout.Records, default);

        var error = await Assert.ThrowsAsync<DaybookException>(
            () => _rollout.StartAsync(book => book.UseSubjectKeys(_keys).AddAggregate<Person>().AddReaction<Welcomes>()));

        Assert.Contains("[Aggregate(\"member\")]", error.Message, StringComparison.Ordinal);
        Assert.Same(before, await before.RefreshAsync(_rollout.Records, default));
        Assert.Empty(await _rollout.Records.ListAsync("reactions"));
    }

    [Fact]
    public async Task Renamed_state_is_refused_if_all_its_events_have_tags()
    {
        var old = await _rollout.StartAsync(book => book.AddHandlers(typeof(Invitations)).AddAggregate<Club>());
        await old.Send(new Invite("ada"));
        var error = await Assert.ThrowsAsync<DaybookException>(
            () => _rollout.StartAsync(book => book.AddAggregate<Visitor>().AddAggregate<Club>()));
        Assert.Contains("[Aggregate(\"guest\")]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task State_may_take_the_events_of_a_retired_category()
    {
        await JoinAsync(await _rollout.StartAsync(Plain), "ada");
        var next = await _rollout.StartAsync(book => book.UseSubjectKeys(_keys).AddAggregate<Person>().RetireCategory("member"));
        await _rollout.HandOverAsync(next);
        Assert.Null((await next.ReadAsync<Person>("ada")).State);
    }

    [Fact]
    public async Task New_reaction_gets_all_events_since_the_first_process_with_it_was_admitted()
    {
        await JoinAsync(await _rollout.StartAsync(Plain), "a", "b", "c", "d");
        await JoinAsync(await _rollout.StartAsync(Welcoming), "e", "f", "g", "h");
        var last = await _rollout.StartAsync(Welcoming);
        await JoinAsync(last, "i");
        Assert.Equal("efghi", await WelcomedByAsync(last));
    }

    [Fact]
    public async Task Reaction_that_was_retired_after_an_aborted_rollout_starts_again_with_the_next_one()
    {
        var old = await _rollout.StartAsync(Plain);
        await using (var aborted = await _rollout.StartAsync(Welcoming))
            await JoinAsync(aborted, "a", "b", "c", "d");
        await old.Admin.RetireReactionAsync("welcomes");
        await JoinAsync(old, "e");

        var next = await _rollout.StartAsync(Welcoming);
        await JoinAsync(next, "f", "g", "h", "i");
        Assert.Equal("fghi", await WelcomedByAsync(next));
    }

    private static async Task JoinAsync(Book book, params string[] members)
    {
        foreach (var member in members)
            Assert.IsType<Outcome.Accepted>(await book.Send(new Join(member)));
    }

    private DaybookBuilder Plain(DaybookBuilder book) => book.UseSubjectKeys(_keys).AddHandlers(typeof(Handlers));

    private DaybookBuilder Welcoming(DaybookBuilder book) => Plain(book).AddReaction<Welcomes>();

    private async Task<string> WelcomedByAsync(Book book)
    {
        await _rollout.HandOverAsync(book);
        foreach (var joined in await book.Streams.ReadAllAsync().ToListAsync())
            await book.Projections.WaitForAsync("reaction:welcomes", joined.Recorded.Position);
        var welcomed = book.Streams.ReadAllAsync().Where(e => e.Recorded.Type == "admission.welcomed.v1");
        return string.Concat(await welcomed.Select(e => e.Recorded.Stream.Key).Order(StringComparer.Ordinal).ToListAsync());
    }

    private sealed record Join(string Member);

    private sealed record Welcome(string Member);

    [EventType("admission.joined.v1")]
    private sealed record Joined([PersonalData] string? Name);

    [EventType("admission.welcomed.v1")]
    private sealed record Welcomed;

    private sealed record Member(int Welcomes)
    {
        public static Member Create(Joined e) => new(0);

        public Member Apply(Welcomed e) => new(Welcomes + 1);
    }

    private sealed record Person
    {
        public static Person Create(Joined e) => new();
    }

    private sealed record Invite(string Guest);

    [EventType("admission.invited.v1")]
    private sealed record Invited([Tag] string Club);

    private sealed record Club
    {
        public static Club Create(Invited e) => new();

        public Club Apply(Invited e) => this;
    }

    private sealed record Guest
    {
        public static Guest Create(Invited e) => new();

        public Guest Apply(Invited e) => this;
    }

    private sealed record Visitor
    {
        public static Visitor Create(Invited e) => new();

        public Visitor Apply(Invited e) => this;
    }

    private static class Invitations
    {
        public static Decision Handle(Invite c, Guest? guest) => Decision.Emit(new Invited("chess"));
    }

    private static class Handlers
    {
        public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined("Ada"));

        public static Decision Handle(Welcome c, Member member) => Decision.Emit(new Welcomed());
    }

    [Reaction("welcomes")]
    private sealed class Welcomes : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Joined;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Welcome(context.Recorded.Stream.Key), cancellationToken: cancellationToken);
    }
}
