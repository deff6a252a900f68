using Daybook.Projections;

namespace Daybook.Core.Tests.Tenants;

/// <summary>What follows from a tenant's events stays with that tenant.</summary>
public sealed class TenantConsumerTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");

    [Fact]
    public void Reactions_and_timers_act_in_the_scope_of_their_event_across_a_restart() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_bob, s_ann, new Promise("ann", 100, InSeconds: 60));
        await club.AcceptAsync(club.Other, s_ann, new Promise("ann", 10, InSeconds: 60));
        await club.AcceptAsync(club.Book, s_ann);
        await club.PassAsync(5);
        await club.ReopenAsync();
        await club.PassAsync(120);

        Assert.Equal([102, 11, 1], await ClubBook.PointsAsync("ann", club.North, club.Other, club.Book));
    }, book => book.AddReaction<Welcome>());

    [Fact]
    public void Retry_of_a_failed_timer_keeps_the_scope()
    {
        var gate = new Gate();
        ClubBook.Run(async club =>
        {
            await club.AcceptAsync(club.Book, s_ann);
            await club.AcceptAsync(club.North, s_ann, new Promise("ann", 100, InSeconds: 1));
            await club.PassAsync(30);
            var parked = Assert.Single(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);
            gate.IsOpen = true;
            club.Book.Projections.Retry(parked.Projection.Name, parked.Partition);
            await club.PassAsync(30);

            Assert.Equal([100, 0], await ClubBook.PointsAsync("ann", club.North, club.Book));
        }, book => book.AddBehavior<Gated>(), gate);
    }

    [Fact]
    public void Documents_are_separate_for_every_kind_of_read() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob, new Give("ann", "bob", 5));
        foreach (var book in new IDaybook[] { club.Other, club.Book.ForTenant("north0"), club.Book })
            await club.AcceptAsync(book, s_ann, new Join("eve", "eve@example.org", "blue"));
        await club.AcceptAsync(club.Book, new Note("s", "eve", "@tenant:north/eve")); // its text is a document key
        await club.PassAsync(5);
        var standings = club.North.ReadModel<Standing>();

        Assert.Equal(new Standing("ann", -5), await standings.GetAsync("ann"));
        Assert.Null(await standings.OfSink.OfSink.GetAsync("eve"));
        Assert.Equal(["bob"], (await standings.GetManyAsync(["bob", "eve", "@tenant:north-2/eve"])).Keys);
        Assert.Equal(["ann", "bob"], await standings.QueryAsync().Select(pair => pair.Key).ToListAsync());
        Assert.Equal(["bob", "ann"], await standings.QueryAsync(descending: true).Select(pair => pair.Key).ToListAsync());
        Assert.Equal(["ann"], await standings.QueryAsync("b", descending: true, limit: 1).Select(pair => pair.Key).ToListAsync());
        var query = standings.Query().OrderByDescending(standing => standing.Points);
        var first = await query.PageAsync(1);
        var second = await query.PageAsync(1, first.Next);
        Assert.Equal(("bob", "ann", null, 2), (first.Items[0].Key, second.Items[0].Key, second.Next, await query.CountAsync()));
        var foreign = club.Other.ReadModel<Standing>().Query().OrderByDescending(one => one.Points);
        await Assert.ThrowsAsync<DaybookException>(async () => await foreign.PageAsync(9, first.Next));
    });

    [Fact]
    public void Readers_get_only_the_events_of_their_tenant_under_its_names() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Other, s_bob);
        await club.AcceptAsync(club.Book, s_bob);
        await club.AcceptAsync(club.North, s_ann);
        var streams = club.North.Streams;
        EventData[] raw = [new("logged", "{}"u8.ToArray())];
        await streams.AppendAsync(new("log/1"), ExpectedVersion.Any, raw, club.NewId());
        var conflict = await streams.AppendAsync(new("log/1"), ExpectedVersion.Exactly(new(7)), raw, club.NewId());

        Assert.Equal("log/1", Assert.IsType<Outcome.Conflict>(conflict).Stream.Value);
        Assert.Equal(["log/1", "member/ann"], await NamesAsync(null));
        Assert.Equal(["member/ann"], await NamesAsync(new() { Types = ["club.joined"] }));
        Assert.Equal(["squad/red"], await NamesAsync(new() { Category = "squad" }));
        Assert.Equal(["member/ann", "squad/red"], (await streams.ReadAsync(new("squad/red")).SingleAsync()).Tags!);
        Assert.Null((await streams.ReadAsync(new("log/1")).SingleAsync()).Metadata.Headers);
        Assert.Equal("member/ann", (await streams.StreamsAsync("member").SingleAsync()).Stream.Value);
        Assert.Empty(await club.Other.Streams.ReadAsync(new("log/1")).ToListAsync());

        async Task<List<string>> NamesAsync(EventFilter? filter) =>
            await streams.ReadAllAsync(filter: filter).Select(e => e.Recorded.Stream.Value).Order().ToListAsync();
    });

    [Fact]
    public void Subscriptions_of_the_same_name_are_separate() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);
        await club.AcceptAsync(club.Other, s_bob);
        await using var north = club.North.Streams.SubscribeAsync("mail").GetAsyncEnumerator();
        await using var other = club.Other.Streams.SubscribeAsync("mail").GetAsyncEnumerator();
        Assert.True(await north.MoveNextAsync() && await other.MoveNextAsync());
        Assert.Equal(("member/ann", "member/bob"), (north.Current.Recorded.Stream.Value, other.Current.Recorded.Stream.Value));

        north.Current.Park("later");
        var replayed = north.MoveNextAsync().AsTask();
        await club.PassAsync(5);
        var parked = Assert.Single(await club.North.Streams.ParkedAsync("mail"));
        Assert.Empty(await club.Other.Streams.ParkedAsync("mail"));
        // Repartitioning places a parked event by the name in its record.
        var stored = await club.Book.Streams.ParkedAsync($"tenant-{NameBasedId.Of("daybook.scope", "@tenant:north/"):N}-mail");
        Assert.Equal("member/@tenant:north/ann", Assert.Single(stored).Stream.Value);
        await club.Other.Streams.DropAsync(parked);
        await club.North.Streams.ReplayAsync(parked);
        Assert.True(await replayed);
        Assert.Equal(("mail", "member/ann", parked.Stream), (parked.Subscription, parked.Stream.Value, north.Current.Recorded.Stream));
    });

    [Fact]
    public void Forgetting_a_subject_leaves_the_same_name_in_other_tenants() => ClubBook.Run(async club =>
    {
        var (ann, books) = (StreamId.For("member", "ann"), new IDaybook[] { club.North, club.Other, club.Book });
        foreach (var book in books)
            await club.AcceptAsync(book, s_ann, new Note("s", "ann", "secret"));
        await club.North.PersonalData.ForgetAsync(ann);
        await club.PassAsync(5);

        var texts = new List<string?>();
        foreach (var book in books)
            texts.Add((await book.ReadAsync<Sheet>("s")).State!.Text);
        Assert.Equal([null, "secret", "secret"], texts);
        var found = await club.Other.PersonalData.EventsOfAsync(ann).FirstAsync();
        Assert.Equal(("sheet/s", PersonalDataState.Encrypted), (found.Recorded.Stream.Value, found.State));
        Assert.Equal(["member/ann"], await ForgottenAsync(club.North));
        Assert.Empty(await ForgottenAsync(club.Other));
        Assert.Null(await club.North.ReadModel<Standing>().GetAsync("ann"));
        Assert.NotNull(await club.Other.ReadModel<Standing>().GetAsync("ann"));
        Assert.NotNull(await club.Book.ReadModel<Standing>().GetAsync("ann"));
    });

    private static async Task<List<string>> ForgottenAsync(TenantBook book) => await book.Streams.ReadAllAsync()
        .Select(e => e.Deserialize()).OfType<DataSubjectForgotten>().Select(e => e.Subject).Distinct().ToListAsync();

    private sealed class Gate
    {
        public bool IsOpen { get; set; }
    }

    [Authorizes(false)]
    private sealed class Gated(Gate gate) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            command is Reward && !gate.IsOpen ? throw new InvalidOperationException("Closed.") : next(options);
    }
}
