using Daybook.Core.Features;
using Daybook.Core.Tests.Tenants;
using Daybook.Projections;

namespace Daybook.Core.Tests.Deletions;

/// <summary>What a book answers after aggregates were deleted.</summary>
[Slow]
public sealed class AggregateDeletionTests
{
    private const int Secret = 7_654_325;

    /// <summary>Also matches a sum that is close to it.</summary>
    private const string Digits = "765432";

    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");
    private static readonly StreamId[] s_annOnly = [new("member/ann")];

    [Fact]
    public void Deletion_removes_one_aggregate_and_leaves_the_other_sides_of_its_transactions() => ClubBook.Run(async club =>
    {
        var book = club.Book;
        await club.AcceptAsync(book, s_ann, s_bob, new Give("ann", "bob", 5), new Give("bob", "ann", 2), new Promise("ann", Secret, 500),
            new Promise("ann", Secret, 600), new Promise("bob", 100, 600));
        await club.AcceptAsync(club.North, s_ann);
        for (var i = 0; i < 600; i++)
            await book.SendAsync(new Reward("ann", i == 0 ? Secret : 0), club.NewId(), new CommandOptions { User = $"{Secret}" });
        await book.SendAsync(new Give("ann", "nobody", 1), club.NewId(), new CommandOptions { CorrelationId = $"{Secret}" });
        await club.ReopenAsync();
        await club.PassAsync(5);
        var others = await EventsAsync(club.Book, e => e.Stream != s_annOnly[0] || e.Tags is not null);
        Assert.Contains(await club.SearchAsync(Digits), place => place.StartsWith("Heads", StringComparison.Ordinal));

        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        for (var opened = 0; opened < 2; opened++, await club.ReopenAsync())
        {
            await club.PassAsync(5);
            Assert.Empty(await club.SearchAsync(Digits));
            Assert.Equal(others, await EventsAsync(club.Book, e => e.Type != AggregateDeleted.Type));
            Assert.Equal([-1, 0], await ClubBook.PointsAsync("ann", club.Book, club.North));
            Assert.Equal([null, 3], (await club.Book.ReadTogetherAsync<Member>(["ann", "bob"])).Select(each => each.State?.Points));
            Assert.Empty(await club.Book.Streams.ReadAsync(s_annOnly[0]).ToListAsync());
            Assert.DoesNotContain(await club.Book.Streams.StreamsAsync("member").ToListAsync(), each => each.Stream == s_annOnly[0]);
            Assert.Equal(["member/@tenant:north/ann", "member/ann", "member/bob"], // the event is the squad's too
                (await club.Book.DeadLetters.ListAsync()).Select(letter => letter.Stream.Value).Order());
            Assert.Equal(2, (await club.Book.ReadAsync<Squad>("red")).State!.Size);
        }
        await club.PassAsync(700);
        Assert.Equal([103], await ClubBook.PointsAsync("bob", club.Book));
        Assert.DoesNotContain((await club.Book.RejectionsOfAsync<Member>("ann")).Commands, each => each.Time > club.Now.AddSeconds(-700));
        await club.AcceptAsync(club.Book, s_ann with { Member = "eve" });
        Assert.DoesNotContain(club.Book.Projections.Status, status => status.Error is not null);
    }, book => book.AddReaction<TenantDeletionTests.Undeliverable>());

    [Fact]
    public void Dry_run_counts_what_goes_names_what_stays_and_changes_nothing() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob, new Promise("ann", 1, 500), new Promise("ann", 1, 600), new Give("ann", "bob", 1));
        await club.North.SendAsync(new Give("nobody", "ann", 1), club.NewId());
        await club.PassAsync(5);
        var heads = club.Book.Partitions.Select(each => each.Head).ToList();

        var report = await club.North.Admin.PreviewAggregateDeletionAsync(s_annOnly);

        Assert.Equal(
            """
            Deletes member/ann. Events: 4. Snapshots: 0. Timers: 1. Rejections: 1.
            Also removed: Timers that would send 'Daybook.Core.Tests.Tenants.Reward': 1.
            Stays: squad/red keeps its copies of the events of member/ann: 1.
            Stays: Readers, projections and dead letters still get the events that other aggregates keep.
            Stays: The unique values of member/ann become free. Their claims stay, and can confirm a guess of a value.
            Stays: Other aggregates keep their side of shared commands, with its metadata.
            Stays: The book keeps each aggregate's name, and the ids and times of its commands.
            Not reached: Earlier backups, exports and clones keep the data.
            Not reached: So may your logs and traces, and the stores' own logs, dead rows, standbys and freed disk blocks.
            """.ReplaceLineEndings("\n"), report.ToString());
        Assert.Equal(heads, club.Book.Partitions.Select(each => each.Head));
        await club.AcceptAsync(club.North, new Reward("ann", 1));
    });

    [Fact]
    public void No_retry_command_tag_timer_or_append_brings_it_back() => ClubBook.Run(async club =>
    {
        var first = club.NewId();
        await club.Book.SendAsync(s_ann, first);
        await club.AcceptAsync(club.Book, s_bob);

        await club.Book.Admin.DeleteAggregatesAsync([s_annOnly[0], new("squad/red")]);
        await club.ReopenAsync();

        Assert.IsType<Outcome.Accepted>(await club.Book.SendAsync(s_ann, first));
        object[] late = [s_ann with { Squad = "blue" }, new Reward("ann", 1), new Give("bob", "ann", 1), new Join("eve", "eve", "red")];
        foreach (var command in late)
            Assert.Equal("aggregate-deleted", Assert.IsType<Outcome.Rejected>(await club.Book.SendAsync(command, club.NewId())).Reason);
        EventData[] events = [new("club.scored", """{"points":1}"""u8.ToArray())];
        var refusal = await ClubBook.FailsAsync(ErrorCode.InvalidArgument,
            club.Book.Streams.AppendAsync(s_annOnly[0], ExpectedVersion.Exactly(StreamVersion.None), events, club.NewId()).AsTask());
        Assert.Contains("'member/ann' was deleted", refusal.Message, StringComparison.Ordinal);
        Assert.Equal([-1], await ClubBook.PointsAsync("ann", club.Book));
        Assert.Equal([-1], await ClubBook.PointsAsync("eve", club.Book));
        Assert.True((await club.Book.Admin.DeleteAggregatesAsync(s_annOnly)).Aggregates[0].WasDeleted);
    });

    [Fact]
    public void Projection_gets_the_notice_with_the_tenants_plain_key() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob);
        await club.AcceptAsync(club.Book, s_ann);

        await club.North.Admin.DeleteAggregatesAsync(s_annOnly);

        await club.PassAsync(5);
        Assert.Equal(["@tenant:north/member/bob", "member/ann"],
            await club.Book.ReadModel<Joined>().QueryAsync().Select(pair => pair.Key).ToListAsync());
    }, book => book.AddProjection<Members, Joined>());

    [Fact]
    public void Deletion_of_the_tenant_removes_the_names_of_its_deleted_aggregates() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Join("hushhush", "mail", "red"));
        await club.North.Admin.DeleteAggregatesAsync([new("member/hushhush")]);
        Assert.NotEmpty(await club.SearchAsync("hushhush"));

        await club.Book.Admin.DeleteTenantAsync("north");

        Assert.Empty(await club.SearchAsync("hushhush"));
    });

    [Fact]
    public void Deletion_continues_without_its_caller_however_often_the_book_is_closed() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, s_bob, new Reward("ann", Secret), new Promise("ann", Secret, 9000));
        var client = new DeletionClient(club.Book.Client, default);
        await client.PlaceAsync(client.Plan(s_annOnly, "ada", force: false), default);

        var interruptions = 0;
        for (; await club.Book.Client.Removals.ListAsync(default) is [_, ..] && interruptions < 100; interruptions++)
        {
            await club.ReopenAsync();
            await club.Book.Client.Removals.ListAsync(default); // wakes the worker
            await club.PassAsync(TimeSpan.FromMilliseconds((interruptions < 40 ? 2 : 40) * interruptions));
        }

        Assert.InRange(interruptions, 3, 99);
        Assert.Empty(await club.SearchAsync(Digits));
        var notices = await club.Book.Streams.ReadAllAsync().Select(e => e.Deserialize()).OfType<AggregateDeleted>().ToListAsync();
        Assert.Equal([("member/ann", "ada")], notices.Select(each => (each.Stream, each.User!)));
    });

    [Fact]
    public void Transfers_in_flight_keep_both_sides_or_are_rejected() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, s_bob);
        var (deleting, sent) = (Task.CompletedTask, new List<Task<Outcome>>());

        for (var i = 0; i < 200; i++)
        {
            sent.Add(club.Book.SendAsync(i % 2 == 0 ? new Give("ann", "bob", 1) : new Give("bob", "ann", -1), club.NewId()).AsTask());
            if (i == 55)
                deleting = club.Book.Admin.DeleteAggregatesAsync(s_annOnly).AsTask();
            await (i % 10 == 9 ? club.PassAsync(TimeSpan.FromMilliseconds(1)) : Task.CompletedTask);
        }
        await deleting;

        await Task.WhenAny(Task.WhenAll(sent));
        Assert.All(
            sent.Where(each => each.IsFaulted), each => Assert.Contains("is being deleted", $"{each.Exception}", StringComparison.Ordinal));
        var accepted = sent.Count(each => each is { IsCompletedSuccessfully: true, Result: Outcome.Accepted });
        Assert.InRange(accepted, 1, 199);
        await club.ReopenAsync();
        Assert.Equal([accepted], await ClubBook.PointsAsync("bob", club.Book));
        Assert.DoesNotContain(await club.Book.Streams.ReadAllAsync().ToListAsync(),
            e => e.Recorded.Stream == s_annOnly[0] && e.Recorded.Tags is null);
    });

    [Fact]
    public void Deletion_frees_what_is_parked_at_its_events() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann);
        await club.PassAsync(120);
        Assert.Contains(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);

        await club.Book.Admin.DeleteAggregatesAsync([s_annOnly[0], new("squad/red")]);

        await club.PassAsync(5);
        Assert.All(club.Book.Projections.Status, status => Assert.Equal((ProjectionState.Running, 0), (status.State, status.Lag)));
    }, book => book.AddProjection<TenantDeletionTests.Failing, Squad>());

    [Fact]
    public void Truncation_passes_deleted_personal_data_and_leaves_no_replaced_timer_behind() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, s_bob, new Promise("ann", Secret, 5000), new Promise("ann", 1, 6000),
            new Promise("bob", 2, 5000), new Promise("bob", 3, 6000), new Note("diary", "ann", "personal"));
        await club.Book.Admin.DeleteAggregatesAsync([new("sheet/diary")]);
        await club.ReopenAsync();
        var ends = club.Book.Partitions.ToList();
        await Task.WhenAll(Enumerable.Range(0, 5000).Select(i => club.Book.SendAsync(new Reward($"nobody{i}", 1), club.NewId()).AsTask()));
        foreach (var status in ends)
        {
            club.Book.OwnerOf(status.Partition).DemandRecoveryPoint();
            await club.PassAsync(5);
            Assert.Equal(status.Head, await club.Book.TruncateAsync(status.Partition, status.Head!.Value));
        }
        Assert.Equal(4, await CountQueuedAsync());

        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        Assert.Equal(2, await CountQueuedAsync());

        ValueTask<int> CountQueuedAsync() => club.Book.ReadModels.Opened().Sink.ReadModel(new TimerTable()).QueryAsync()
            .CountAsync(row => row.Value.Command is not null);
    }, book => book.Configure(options => options.CommandWindow = 1000));

    [Fact]
    public void Command_of_a_failed_timer_goes_with_the_aggregate_that_set_it() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, new Doom("ann", Secret, IsDue: false));
        await club.PassAsync(600);
        Assert.Contains(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);

        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        await club.PassAsync(5);
        Assert.Empty(await club.SearchAsync(Digits));
        Assert.DoesNotContain(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);
    }, book => book.AddHandlers(typeof(DoomHandlers)));

    [Theory]
    [InlineData("member/Ann", "'member/Ann' has no events")]
    [InlineData("daybook.operators/actions", "belongs to Daybook itself")]
    [InlineData("member.email/ann@example.org", "is the claim of a unique value")]
    public void Wrong_stream_is_named_and_nothing_is_deleted(string stream, string expected) => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann);

        var error = await ClubBook.FailsAsync(
            ErrorCode.InvalidArgument, club.Book.Admin.DeleteAggregatesAsync([s_annOnly[0], new(stream)]).AsTask());

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        await club.AcceptAsync(club.Book, new Reward("ann", 1));
    });

    [Theory, InlineData(0, "No aggregate was named"), InlineData(5000, "Delete them in several calls")]
    public void Too_few_or_too_many_streams_are_refused(int count, string expected) => ClubBook.Run(async club =>
    {
        var streams = Enumerable.Range(0, count).Select(number => new StreamId($"member/{number}"));

        var error = await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Book.Admin.DeleteAggregatesAsync(streams).AsTask());

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    });

    private static async Task<List<string>> EventsAsync(Book book, Func<RecordedEvent, bool> wanted) =>
        await book.Streams.ReadAllAsync().Select(e => e.Recorded).Where(wanted)
            .Select(e => $"{e.Position} {e.Stream} {e.Version} {e.Metadata.CommandId} {Convert.ToHexString(e.Data.Span)}")
            .Order().ToListAsync();

    internal sealed record Doom(string Member, int Points, bool IsDue);

    internal static class DoomHandlers
    {
        public static Decision Handle(Doom c, Member member, CommandContext context) => c.IsDue
            ? throw new InvalidOperationException("No luck.")
            : Decision.Nothing.Schedule(c with { IsDue = true }, context.Time.AddSeconds(1), "doom");
    }

    [Projection("members")]
    private sealed class Members : IDocumentProjection<Joined>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
        {
            Joined => [projected.Recorded.Stream.Value],
            AggregateDeleted deleted => [deleted.Stream],
            _ => [],
        };

        public Joined? Apply(string key, Joined? document, ProjectedEvent projected) => projected.Body as Joined;
    }
}
