using Daybook.Core.Tests.Remote;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Tenants;

/// <summary>Two tenants use the same keys, values and ids.</summary>
public sealed class TenantCommandTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");

    [Fact]
    public void Keys_and_tags_are_separate_across_a_restart() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob, new Give("bob", "ann", 5));
        await club.AcceptAsync(club.Other, s_ann);
        await club.ReopenAsync();

        Assert.Equal([5, 0, -1], await ClubBook.PointsAsync("ann", club.North, club.Other, club.Book));
        var squads = await club.Other.ReadTogetherAsync([(typeof(Squad), "red"), (typeof(Member), "bob")]);
        Assert.Equal([("squad/red", 1), ("member/bob", 0)], squads.Select(read => (read.Stream.Value, read.Version.Value)));
        Assert.Equal(new Aggregate<Squad>(new("squad/red"), new(2), new Squad(2)), await club.North.ReadAsync<Squad>("red"));
        var absent = Assert.IsType<Outcome.Rejected>(await club.Other.SendAsync(new Give("bob", "ann", 5), club.NewId()));
        Assert.Equal("'member/bob' does not exist.", absent.Detail);
    });

    [Fact]
    public void Stored_names_and_ids_stay_and_the_option_Tenant_alone_changes_none() => ClubBook.Run(async club =>
    {
        var id = new CommandId(Guid.Parse("019b0000-1234-7000-8000-000000000001"));
        await club.North.SendAsync(s_ann, id);
        await club.Book.SendAsync(s_ann with { Member = "north/ann" }, id, new CommandOptions { Tenant = "north" });

        var events = await club.Book.Streams.ReadAllAsync().Select(e => e.Recorded).OrderBy(e => e.Stream).ToListAsync();
        Assert.Equal(["member/@tenant:north/ann north 019b0000-1234-7944-a1ae-6cf03743e49a", $"member/north/ann north {id}"],
            events.Select(e => $"{e.Stream} {e.Metadata.Tenant} {e.Metadata.CommandId}"));
        Assert.Equal(id.InScopeOf("north"), events[0].Metadata.CommandId);
    });

    [Fact]
    public void Unique_values_are_unique_within_a_tenant_also_for_a_backfill() => ClubBook.Run(async club =>
    {
        foreach (var book in new IDaybook[] { club.North, club.Other, club.Book })
        {
            await club.AcceptAsync(book, s_ann);
            var second = await book.SendAsync(s_ann with { Member = "eve" }, club.NewId());
            Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(second).Reason);
        }
        var (claimed, conflicts) = await club.Book.Admin.BackfillUniqueValuesAsync();
        Assert.Equal((0, 0), (claimed, conflicts.Count));
    });

    [Fact]
    public void Command_ids_are_separate_and_retries_have_one_effect() => ClubBook.Run(async club =>
    {
        var (id, reward) = (club.NewId(), new Reward("ann", 3));
        await club.AcceptAsync(club.North, s_ann);
        await club.AcceptAsync(club.Other, s_ann);
        var first = await club.North.SendAsync(reward, id);

        Assert.Null(await club.Other.OutcomeOfAsync(id));
        Assert.Null(await club.Book.OutcomeOfAsync(id));
        Assert.IsType<Outcome.Accepted>(await club.Other.SendAsync(reward with { Points = 4 }, id));
        await club.ReopenAsync();
        Assert.Equal(id, first.CommandId);
        Assert.Equal(first, await club.North.SendAsync(nameof(Reward), """{"Member":"ann","Points":3}"""u8.ToArray(), id));
        Assert.Equal(first, await club.North.OutcomeOfAsync(id, new StreamId("member/ann")));
        Assert.Equal([3, 4], await ClubBook.PointsAsync("ann", club.North, club.Other));
    });

    [Fact]
    public void No_key_value_or_option_leads_into_another_scope() => ClubBook.Run(async club =>
    {
        const string Forged = "@tenant:north/ann";
        await club.AcceptAsync(club.North, s_ann);
        foreach (var book in new IDaybook[] { club.Other, club.Book })
        {
            await RejectsAsync(async () => await book.SendAsync(new Reward(Forged, 1), club.NewId()));
            await RejectsAsync(async () => await book.SendAsync(s_bob with { Squad = "@tenant:north/red" }, club.NewId()));
            await RejectsAsync(async () => await book.SendAsync(s_bob with { Email = "@tenant:north/a@example.org" }, club.NewId()));
            await RejectsAsync(async () => await book.SendAsync(new Note("s", Forged, "text"), club.NewId()));
            await RejectsAsync(async () => await book.ReadAsync<Member>(Forged));
            await RejectsAsync(async () => await book.ReadTogetherAsync([(typeof(Member), Forged)]));
        }
        await RejectsAsync(() => club.Other.Streams.ReadAsync(new($"member/{Forged}")).ToListAsync().AsTask(), "'@tenant:'");
        await RejectsAsync(async () => await club.Other.SendAsync(s_bob, club.NewId(), new() { Tenant = "north" }), "one tenant");
        await RejectsAsync(() => Task.FromResult(club.Other.ForTenant("north")), "one tenant");
        await RejectsAsync(async () => await ((IDaybook)club.Other).TruncateAsync(default, default), "all tenants");
        await RejectsAsync(() => Task.FromResult(club.Book.ForTenant("north/ann")), "ASCII letters");
        foreach (var type in (string[])["daybook.timer-adopted.v1", "daybook.data-subject-forgotten.v1"])
        {
            EventData[] forged = [new(type, "{}"u8.ToArray())];
            await RejectsAsync(async () => await club.Other.Streams.AppendAsync(new("a/1"), default, forged, club.NewId()), "reserves");
        }
        await RejectsAsync(async () => await club.Other.Admin.BackfillUniqueValuesAsync(), "all tenants");
        var header = CommandOptions.None.With("daybook.scope", "north");
        Assert.IsType<Outcome.Rejected>(await club.Other.SendAsync(new Reward("ann", 1), club.NewId(), header));

        static async Task RejectsAsync(Func<Task> call, string words = "'@tenant:'") =>
            Assert.Contains(words, (await Assert.ThrowsAsync<DaybookException>(call)).Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Behavior_that_drops_the_options_does_not_drop_the_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);

        Assert.Equal([0, -1], await ClubBook.PointsAsync("ann", club.North, club.Book));
    }, book => book.AddBehavior<DropsOptions>());

    [Fact]
    public void Header_cannot_move_a_command_into_a_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);
        var body = """{"member":"ann","points":1}"""u8.ToArray();
        var forged = new CommandOptions { Tenant = "north" }.With("daybook.scope", "north");

        await IsReservedAsync(() => club.Book.SendAsync(new Reward("ann", 1), club.NewId(), forged));
        await IsReservedAsync(() => club.Book.SendAsync(nameof(Reward), body, club.NewId(), forged));

        Assert.Equal([0, -1], await ClubBook.PointsAsync("ann", club.North, club.Book));
    });

    [Fact]
    public void Behavior_cannot_move_a_command_into_a_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Other, s_ann);

        await IsReservedAsync(() => club.Book.SendAsync(s_ann, club.NewId()));

        Assert.Equal([-1, 0, -1], await ClubBook.PointsAsync("ann", club.North, club.Other, club.Book));
    }, book => book.AddBehavior<AddsScopeHeader>());

    [Fact]
    public async Task Scope_travels_to_the_owners_in_other_processes()
    {
        var keys = new MemorySubjectKeyStore();
        await using var processes = await TwoProcesses.StartAsync(typeof(ClubHandlers), typeof(ClubHandlers), b => b.UseSubjectKeys(keys));
        var (north, members) = (processes[0].ForTenant("north"), Enumerable.Range(0, 8).Select(i => $"m{i}").ToList());
        foreach (var member in members)
            Assert.IsType<Outcome.Accepted>(await north.SendAsync(new Join(member, member, "red"), CommandId.From("join", member)));
        foreach (var member in members.Skip(1))
            Assert.IsType<Outcome.Accepted>(await north.SendAsync(new Give(member, "m0", 1), CommandId.From("give", member)));

        Assert.Equal([7, -1], await ClubBook.PointsAsync("m0", processes[1].ForTenant("north"), processes[1]));
        Assert.Equal(8, await processes[1].ForTenant("north").Streams.StreamsAsync("member").CountAsync());
    }

    private static async Task IsReservedAsync(Func<ValueTask<Outcome>> send)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await send());
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains("'daybook.scope' is reserved", error.Message, StringComparison.Ordinal);
    }

    [Authorizes(false)]
    private sealed class AddsScopeHeader : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(options.With("daybook.scope", "north"));
    }

    [Authorizes(false)]
    private sealed class DropsOptions : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(CommandOptions.None);
    }
}
