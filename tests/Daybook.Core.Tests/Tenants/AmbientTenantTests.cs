using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Tenants;

/// <summary>A service that holds the book itself works in the scope of whatever calls it.</summary>
public sealed class AmbientTenantTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");
    private static readonly Join s_cy = new("cy", "cy@example.org", "red");

    private readonly Desk _desk = new();

    [Fact]
    public void Behaviors_and_preparations_see_the_scope_of_their_command_whoever_sends_it() => Run(async club =>
    {
        await club.AcceptAsync(club.Other, new Count("bob"));
        using (club.Book.EnterTenant("north"))
        {
            await club.AcceptAsync(club.Book, new Count("ann"));
            await club.AcceptAsync(club.Other, new Count("bob"));
        }
        await club.AcceptAsync(club.North, new Promise("ann", 1, InSeconds: 1));
        await club.PassAsync(30);

        Assert.Equal(
            ["Count north-2: bob", "Count north: ann", "Count north-2: bob", "Promise north: ann", "Reward north: ann"], _desk.Seen);
        Assert.Equal([2, -1], await ClubBook.PointsAsync("ann", club.North, club.Book));
        Assert.Equal([2], await ClubBook.PointsAsync("bob", club.Other));
    }, book => book.AddHandlers(typeof(Counting)).AddPreparation<CountMembers>().AddBehavior<Looks>());

    [Fact]
    public void Reaction_to_an_erasure_is_in_the_scope_of_the_subject() => Run(async club =>
    {
        await club.North.PersonalData.ForgetAsync(StreamId.For("member", "ann"));
        await club.Book.PersonalData.ForgetAsync(StreamId.For("member", "cy"));
        await club.PassAsync(5);

        Assert.Equal(["member/ann north north 0", "member/cy   -1"], _desk.Seen.Distinct().Order());
    }, book => book.AddReaction<OnErasure>());

    [Fact]
    public void Notice_of_erasure_names_its_tenant_even_if_it_was_recorded_without() => Run(async club =>
    {
        await club.North.PersonalData.ForgetAsync(StreamId.For("member", "ann"));
        var own = (await club.Book.Streams.ReadAllAsync().FirstAsync(e => e.Deserialize() is DataSubjectForgotten)).Recorded.Stream;
        EventData[] old = [club.Book.Model.Codec.Encode(new DataSubjectForgotten("member/@tenant:north-2/bob", default))];
        await club.Book.Streams.AppendAsync(own, ExpectedVersion.Any, old, club.NewId());
        await club.PassAsync(5);

        var stored = await club.Book.Streams.ReadAsync(own).Where(IsNotice).Select(e => e.Metadata.Tenant).ToListAsync();
        Assert.Equal(["north", null], stored);
        Assert.Contains("member/bob north-2 north-2 -1", _desk.Seen);
        Assert.Equal(["north", "north-2"], await TenantsAsync(club.Book.Streams.ReadAllAsync().Select(e => e.Recorded)));
        Assert.Equal(["north-2"], await TenantsAsync(club.Other.Streams.ReadAllAsync().Select(e => e.Recorded)));
        Assert.Equal(["north", "north-2"],
            await TenantsAsync(club.Book.Streams.ReadTransactionsAsync().SelectMany(each => each.Events).Select(e => e.Recorded)));

        static bool IsNotice(RecordedEvent e) => e.Type == DataSubjectForgotten.Type;

        static ValueTask<List<string?>> TenantsAsync(IAsyncEnumerable<RecordedEvent> events) =>
            events.Where(IsNotice).Select(e => e.Metadata.Tenant).Distinct().Order().ToListAsync();
    }, book => book.AddReaction<OnErasure>());

    [Fact]
    public void Every_service_of_the_book_follows_an_entered_scope() => Run(async club =>
    {
        var (book, ann) = (club.Book, StreamId.For("member", "ann"));
        using (book.EnterTenant("north"))
        {
            Assert.Equal(["member/ann"], await book.Streams.ReadAllAsync().Select(e => e.Recorded.Stream.Value).ToListAsync());
            Assert.Equal(ann, (await book.Streams.SubscribeAsync("mail").FirstAsync()).Recorded.Stream);
            Assert.Equal([0], await ClubBook.PointsAsync("ann", book));
            Assert.Equal([-1], await ClubBook.PointsAsync("cy", book));
            var letter = Assert.Single(await book.DeadLetters.ListAsync());
            await Assert.ThrowsAsync<DaybookException>(
                async () => await book.DeadLetters.DropAsync("failing", new("member/@tenant:north-2/bob"), letter.Version));
            Assert.True(await book.DeadLetters.DropAsync("failing", ann, letter.Version));
            await book.PersonalData.ForgetAsync(ann);
            using (book.LeaveTenant())
                Assert.Equal((null, 2), (book.GetCurrentTenant(), (await book.DeadLetters.ListAsync()).Count));
            Assert.Equal("north", book.GetCurrentTenant());
        }
        await club.PassAsync(5);
        Assert.Equal(": @tenant:north-2/bob,cy", await _desk.LookAsync());
    }, book => book.AddReaction<Failing>());

    [Fact]
    public void Stored_names_reach_the_entered_tenant_and_no_other() => Run(async club =>
    {
        const string Own = "@tenant:north/", Foreign = "@tenant:north-2/";
        using var entered = club.Book.EnterTenant("north");

        Assert.Equal([Own + "ann", "ann"], (await _desk.Standings.GetManyAsync(["ann", Own + "ann", Foreign + "bob"])).Keys.Order());
        Assert.Equal(Own + "ann", Assert.Single((await _desk.Standings.Query(Own).PageAsync(9)).Items).Key);
        Assert.Equal(Own + "ann", (await _desk.Standings.QueryAsync(Own).SingleAsync()).Key);
        Assert.Equal(0, await _desk.Standings.Query(Foreign).CountAsync());
        Assert.Single(await club.Book.Streams.ReadAsync(new($"member/{Own}ann")).ToListAsync());
        await FailsAsync(async () => await club.Book.Streams.ReadAsync(new($"member/{Foreign}bob")).ToListAsync(), "'@tenant:'");
    });

    [Fact]
    public void What_cannot_be_limited_to_a_tenant_fails() => Run(async club =>
    {
        using var entered = club.Book.EnterTenant("north");

        await FailsAsync(async () => await club.Book.Streams.ReadTransactionsAsync().ToListAsync(), "LeaveTenant");
        await FailsAsync(async () => await club.Book.OpenFeedAsync(default), "LeaveTenant");
        await FailsAsync(async () => await club.Book.TruncateAsync(default, default), "LeaveTenant");
        await FailsAsync(async () => await club.Book.Admin.BackfillUniqueValuesAsync(), "LeaveTenant");
        await FailsAsync(async () => await club.Book.SendAsync(s_cy, club.NewId(), new() { Tenant = "north-2" }), "one tenant");
    });

    [Fact]
    public void Work_that_outlives_its_scope_fails_unless_it_names_a_tenant() => Run(async club =>
    {
        Task later;
        using (club.Book.EnterTenant("north"))
            later = LaterAsync();
        await later;

        async Task LaterAsync()
        {
            await club.PassAsync(1);
            await FailsAsync(_desk.LookAsync, "has ended");
            await FailsAsync(async () => await club.Book.SendAsync(s_cy, club.NewId()), "has ended");
            await club.AcceptAsync(club.Other, new Reward("bob", 1));
            using (club.Book.EnterTenant("north"))
                Assert.Equal("north: ann", await _desk.LookAsync());
        }
    });

    [Fact]
    public void Timers_and_reactions_do_not_inherit_the_scope_of_whoever_started_them() => Run(async club =>
    {
        await club.AcceptAsync(club.Book, new Promise("cy", 100, InSeconds: 60));
        using var entered = club.Book.EnterTenant("north");
        await club.ReopenAsync(sameBuilder: true);
        await club.AcceptAsync(club.Other, s_cy);
        await club.PassAsync(120);

        using var outside = club.Book.LeaveTenant();
        Assert.Equal([101, -1, 2], await ClubBook.PointsAsync("cy", club.Book, club.North, club.Other));
    }, book => book.AddReaction<Welcome>());

    private static async Task FailsAsync(Func<Task> call, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<DaybookException>(call)).Message, StringComparison.Ordinal);

    /// <summary>North has Ann, the other tenant has Bob, and Cy belongs to none.</summary>
    private void Run(Func<ClubBook, Task> test, Action<DaybookBuilder>? configure = null) => ClubBook.Run(async club =>
    {
        await club.PassAsync(1);
        (_desk.Book, _desk.Standings) = (club.Book, club.Book.ReadModel<Standing>());
        await club.AcceptAsync(club.North, s_ann);
        await club.AcceptAsync(club.Other, s_bob);
        await club.AcceptAsync(club.Book, s_cy);
        await club.PassAsync(5);
        _desk.Seen.Clear();
        await test(club);
    }, configure, _desk);

    public sealed record Count(string Member);

    public sealed record Headcount(int Members);

    public static class Counting
    {
        public static Decision Handle(Count c, Member member, [Prepared] Headcount count) => Decision.Emit(new Scored(count.Members));
    }

    /// <summary>A singleton that got the book and a read model outside any scope.</summary>
    private sealed class Desk
    {
        public Book Book { get; set; } = null!;

        public IReadModel<Standing> Standings { get; set; } = null!;

        public List<string> Seen { get; } = [];

        public async Task<string> LookAsync() =>
            $"{Book.GetCurrentTenant()}: {string.Join(',', await Standings.QueryAsync().Select(pair => pair.Key).ToListAsync())}";
    }

    private sealed class CountMembers(Desk desk) : IPrepare<Count, Headcount>
    {
        public async ValueTask<Headcount> PrepareAsync(
            Count command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new((int)await desk.Standings.Query().CountAsync(cancellationToken));
    }

    [Authorizes(false)]
    private sealed class Looks(Desk desk) : ICommandBehavior
    {
        public async ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            desk.Seen.Add($"{command.GetType().Name} {await desk.LookAsync()}");
            return await next(options);
        }
    }

    [Reaction("on_erasure", Start = ReactionStart.Beginning)]
    private sealed class OnErasure(Desk desk) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is DataSubjectForgotten;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            var points = (await ClubBook.PointsAsync("ann", desk.Book))[0];
            var subject = ((DataSubjectForgotten)context.Event).Subject;
            desk.Seen.Add($"{subject} {context.Recorded.Metadata.Tenant} {desk.Book.GetCurrentTenant()} {points}");
        }
    }

    [Reaction("failing", Start = ReactionStart.Beginning)]
    private sealed class Failing : IReaction
    {
        public RetryPolicy Retry => new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Joined;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new InvalidOperationException();
    }
}
