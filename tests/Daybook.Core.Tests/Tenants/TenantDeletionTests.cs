using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Tenants;

/// <summary>What a book answers after a tenant was deleted. The simulated lives and the runbook's test search the stored bytes.</summary>
[Slow]
public sealed class TenantDeletionTests
{
    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");

    [Fact]
    public void Deletion_removes_all_of_one_tenant_and_nothing_of_the_others() => ClubBook.Run(async club =>
    {
        var (paid, rejected, progress) = (club.NewId(), club.NewId(), new Steps());
        foreach (var book in new IDaybook[] { club.North, club.Other, club.Book })
        {
            await club.AcceptAsync(book, s_ann, s_bob, new Note("s", "ann", "text"), new Promise("ann", 100, InSeconds: 600));
            await book.SendAsync(new Give("bob", "ann", 5), paid);
            await book.SendAsync(s_ann with { Member = "eve" }, rejected);
        }
        await club.PassAsync(5);
        var others = await EventsAsync(club.Book, e => !e.Stream.Value.Contains("@tenant:north/", StringComparison.Ordinal));

        await club.Book.Admin.DeleteTenantAsync("north", progress);

        Assert.Equal(["commands", "journals", "read models", null], progress.Seen.Distinct().Where(step => step != "keys"));
        for (var opened = 0; opened < 2; opened++, await club.ReopenAsync(), await club.PassAsync(5))
        {
            Assert.Equal(others, await EventsAsync(club.Book, e => e.Type != "daybook.tenant-deleted.v1"));
            Assert.Equal([-1, 5, 5], await ClubBook.PointsAsync("ann", club.North, club.Other, club.Book));
            Assert.Null(await club.North.OutcomeOfAsync(paid) ?? await club.North.OutcomeOfAsync(rejected));
            Assert.IsType<Outcome.Rejected>(await club.Other.OutcomeOfAsync(rejected));
            Assert.Equal(["@tenant:north-2/ann", "@tenant:north-2/bob", "ann", "bob"],
                await club.Book.ReadModel<Standing>().QueryAsync().Select(pair => pair.Key).ToListAsync());
            Assert.Equal(["member/@tenant:north-2/ann", "member/@tenant:north-2/bob"],
                (await club.Book.DeadLetters.ListAsync()).Select(letter => letter.Stream.Value).Where(IsScoped).Order());
            Assert.Equal(["member/@tenant:north-2/ann"], (await club.Keys.ListAsync("")).Select(key => key.Subject).Where(IsScoped));
            Assert.Equal("text", (await club.Other.ReadAsync<Sheet>("s")).State!.Text);
        }
        await club.PassAsync(700);
        Assert.Equal([-1, 105, 105], await ClubBook.PointsAsync("ann", club.North, club.Other, club.Book));
        var taken = await club.Other.SendAsync(s_ann with { Member = "eve" }, club.NewId());
        Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(taken).Reason);
        Assert.DoesNotContain(club.Book.Projections.Status, status => status.Error is not null);

        static bool IsScoped(string name) => name.Contains("@tenant:", StringComparison.Ordinal);
    }, book => book.AddReaction<Undeliverable>());

    [Fact]
    public void Earlier_states_rejections_and_users_go_with_their_tenant() => ClubBook.Run(async club =>
    {
        var (rejected, tenants) = (club.NewId(), new[] { (Book: club.North, Key: "hushhush"), (Book: club.Other, Key: "staysput") });
        foreach (var (book, key) in tenants)
        {
            await club.AcceptAsync(book, new Join(key, key, key));
            for (var i = 0; i < 600; i++)
                await club.AcceptAsync(book, new Reward(key, 1));
            await book.SendAsync(new Give(key, "nobody", 1), rejected, new CommandOptions { User = key });
        }
        var before = club.Now;
        await club.PassAsync(5);
        foreach (var (book, key) in tenants)
            await club.AcceptAsync(book, new Reward(key, 1));
        await club.ReopenAsync();
        Assert.Contains(await club.SearchAsync("hushhush"), place => place.StartsWith("Heads", StringComparison.Ordinal));

        await club.Book.Admin.DeleteTenantAsync("north");

        Assert.Empty(await club.SearchAsync("hushhush"));
        Assert.Null((await club.North.ReadAsOfAsync<Member>("hushhush", before)).State);
        Assert.Empty((await club.North.RejectionsOfAsync<Member>("hushhush")).Commands);
        Assert.Null(await club.North.FindCommandAsync(rejected));
        Assert.Equal(600, (await club.Other.ReadAsOfAsync<Member>("staysput", before)).State?.Points);
        Assert.Single((await club.Other.RejectionsOfAsync<Member>("staysput")).Commands);
        Assert.NotNull(await club.Other.FindCommandAsync(rejected));
    });

    [Fact]
    public void Name_of_a_deleted_tenant_stays_closed() => ClubBook.Run(async club =>
    {
        var first = club.NewId();
        await club.North.SendAsync(s_ann, first);
        await club.Book.Admin.SuspendTenantAsync("north");
        await club.Book.Admin.DeleteTenantAsync("north");
        await club.ReopenAsync();

        await ClubBook.FailsAsync(ErrorCode.TenantDeleted, club.North.SendAsync(s_ann, first).AsTask());
        await ClubBook.FailsAsync(ErrorCode.TenantDeleted, club.North.SendAsync(new Note("s", "ann", "text"), club.NewId()).AsTask());
        await ClubBook.FailsAsync(ErrorCode.TenantDeleted, club.North.PersonalData.ForgetAsync(new("member/ann")).AsTask());
        await ClubBook.FailsAsync(ErrorCode.TenantDeleted, club.Book.Admin.ResumeTenantAsync("north").AsTask());
        await ClubBook.FailsAsync(ErrorCode.TenantDeleted, club.Book.Admin.SuspendTenantAsync("north").AsTask());
        Assert.DoesNotContain(await club.Keys.ListAsync(""), key => key.Subject.Contains("/ann", StringComparison.Ordinal));
        await club.Book.Admin.DeleteTenantAsync("north");
        Assert.Equal(TenantState.Deleted, Assert.Single(await club.Book.Admin.ListTenantsAsync()).State);
    });

    [Fact]
    public void Deletion_continues_without_its_caller_however_often_the_book_is_closed() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob, new Give("ann", "bob", 1), new Note("s", "ann", "text"));
        await club.North.PersonalData.ForgetAsync(new("member/ann"));
        await club.Book.Admin.OrderAsync(Core.Features.TenantOrder.Delete, "north", default);

        var interruptions = 0;
        for (; (await club.Book.Admin.GetTenantAsync("north")).State != TenantState.Deleted && interruptions < 100; interruptions++)
        {
            await club.ReopenAsync();
            await club.PassAsync(TimeSpan.FromMilliseconds((interruptions < 40 ? 2 : 40) * interruptions)); // it waits 1 s for readers
        }

        Assert.InRange(interruptions, 3, 99);
        Assert.All(await club.Book.Streams.ReadAllAsync().ToListAsync(), e => Assert.IsType<TenantDeleted>(e.Deserialize()));
    });

    [Fact]
    public void Deletion_frees_what_is_parked_at_the_tenants_events() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);
        await club.PassAsync(120);
        Assert.Contains(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);

        await club.Book.Admin.DeleteTenantAsync("north");

        await club.PassAsync(5);
        Assert.All(club.Book.Projections.Status, status => Assert.Equal((ProjectionState.Running, 0), (status.State, status.Lag)));
    }, book => book.AddProjection<Failing, Squad>());

    [Fact]
    public void Deletion_behind_a_stuck_redaction_reports_its_error_and_continues_after_it() => ClubBook.Run(async club =>
    {
        EventData[] events = [new("note", """{"card":"4111111111111111"}"""u8.ToArray())];
        var notes = Enumerable.Range(0, 20).Select(number => new StreamId($"note/{number}")).DistinctBy(new PartitionMap(4).Of).ToList();
        foreach (var note in notes)
            await club.Book.Streams.AppendAsync(note, ExpectedVersion.Any, events, club.NewId());
        await club.AcceptAsync(club.North, s_ann);
        club.RefusesRewrites = true;
        var redacting = Task.WhenAll(notes.Select(note => club.Book.Admin.RedactAsync(new(note, [1], [new("card")], "PCI")).AsTask()));
        await club.PassAsync(5);

        var deleting = club.Book.Admin.DeleteTenantAsync("north").AsTask();
        await club.PassAsync(60);

        Assert.Matches("waits for the redaction .* The disk is full", (await club.Book.Admin.GetTenantAsync("north")).Error);
        await ClubBook.FailsAsync(ErrorCode.Unavailable, deleting);
        club.RefusesRewrites = false;
        await redacting;
        await club.PassAsync(60);
        Assert.Equal(TenantState.Deleted, (await club.Book.Admin.GetTenantAsync("north")).State);
    }, book => book.Ignore("note"));

    [Fact]
    public void Notice_from_another_book_deletes_no_documents() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann);

        foreach (var status in club.Book.Partitions)
            await ((IReactingBook)club.Book).RecordAsync(status.Partition, new TenantDeleted("north", default), club.NewId(), default);

        await club.PassAsync(5);
        Assert.NotNull(await club.North.ReadModel<Standing>().GetAsync("ann"));
    });

    [Fact]
    public void Removed_record_keeps_its_stored_form()
    {
        var id = new CommandId(Guid.Parse("019b0000-1234-7000-8000-000000000001"));
        using var record = new RecordEncoder();
        using var edited = new RecordEncoder();
        var options = TenantScope.Named("north").Qualify(CommandOptions.None);
        EventsRecord.Write(record, new CommandHeader(id, DateTime.UnixEpoch.Ticks, options, Fingerprint: 7), resultVersion: 0, groups: 0);

        Assert.True(new TenantEditor(TenantScope.Named("north"), _ => null).TryEdit(RecordKind.Events, record.WrittenSpan, edited));

        Assert.Equal("0C01" + "00009B01341200708000000000000001" + "0080B5F7F57F9F08" + "000000", Convert.ToHexString(edited.WrittenSpan));
        var read = new JournalRecord(RecordKind.Removed, edited.WrittenSpan[1..]);
        Assert.Equal((true, false, id), (read.IsRemoved, read.HasOutcome, read.Command.Id));
    }

    private static async Task<List<string>> EventsAsync(Book book, Func<RecordedEvent, bool> wanted) =>
        await book.Streams.ReadAllAsync().Select(e => e.Recorded).Where(wanted)
            .Select(e => $"{e.Position} {e.Stream} {e.Version} {e.Metadata.CommandId} {Convert.ToHexString(e.Data.Span)}")
            .Order().ToListAsync();

    private sealed class Steps : IProgress<TenantStatus>
    {
        public List<string?> Seen { get; } = [];

        public void Report(TenantStatus value) => Seen.Add(value.Step);
    }

    [Reaction("undeliverable")]
    internal sealed class Undeliverable : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Joined;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new IOException("No mail.");
    }

    [Projection("failing")]
    internal sealed class Failing : IDocumentProjection<Squad>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Joined ? ["all"] : [];

        public Squad? Apply(string key, Squad? document, ProjectedEvent projected) => throw new InvalidOperationException("No room.");
    }
}
