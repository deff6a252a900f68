using Daybook.Core.Features;
using Daybook.EntityFrameworkCore;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Outbox;

public sealed class OutboxGuaranteeTests
{
    private const string Key = "00064748462040000123456789abcdef-000000001";

    [Fact]
    public async Task Letter_of_a_plain_row_is_encrypted_and_keeps_the_row_from_being_decided_again()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
#pragma warning disable DAYBOOK900 // the row of a release without the mark
        var entry = new OutboxDraft(club.Book, nameof(ClubDb), new Sign("ann", "Annabel"), null, null).Entry;
#pragma warning restore DAYBOOK900
        await club.InsertAsync(Key, entry.ToJson());
        await club.ReleaseAsync();
        await club.RelayAsync(new Jot("ann", "a"));

        await club.InsertAsync(Key, entry.ToJson());
        await club.ReleaseAsync();

        Assert.Equal("a", await club.TextAsync("ann"));
        var address = OutboxLetters.AddressOf(Key, entry, club.Book.Client.Partitions.Map);
        var letter = Assert.IsType<OutboxLetter>(await new OutboxLetters(club.Book).FindAsync(address, default));
        Assert.True(SealedBody.Is(letter.Entry.Body));
        Assert.DoesNotMatch("Annabel", letter.Error);
    }

    [Fact]
    public async Task Command_under_an_id_of_another_partition_has_no_effect()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var (id, far) = (ClubHost.NewId(), FarFromAnn(club));
        await club.RelayAsync(new Jot("ann", "a"), id);

        await club.QueueAsync(new Jot(far, "x"), id);
        await club.EmptiedAsync();

        Assert.Contains("was reused", (await club.LetterAsync()).Error, StringComparison.Ordinal);
        Assert.Null(await club.TextAsync(far));
    }

    [Fact]
    public async Task Command_has_the_user_of_the_endpoint_that_queued_it()
    {
        await using var club = new ClubHost();
        await club.StartAsync();

        using (CommandGateway.EnterDefaults(null, "ada", []))
            await club.RelayAsync(new Jot("ann", "a"));

        var recorded = await club.Book.Streams.ReadAsync(new StreamId("diary/ann")).SingleAsync();
        Assert.Equal("ada", recorded.Metadata.Headers!["daybook.user"]);
    }

    [Fact]
    public async Task Command_does_not_get_the_outcome_of_another_with_its_id()
    {
        await using var club = new ClubHost();
        await club.StartAsync(
            book: book => book.AddHandlers(typeof(DiaryHandlers)).Configure(options => options.CommandIdScope = CommandIdScope.Partition));
        var (id, far) = (ClubHost.NewId(), FarFromAnn(club));
        Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Jot("ann", "a"), id));
        await using var db = club.Open();
        var nearby = db.Enqueue(new Jot("ann", "x"), id);
        await using (await db.Database.BeginTransactionAsync())
            await db.SaveChangesAsync();
        var distant = db.Enqueue(new Jot(far, "x"), id);
        await using (await db.Database.BeginTransactionAsync())
            await db.SaveChangesAsync();

        Assert.IsType<Outcome.InDoubt>(await nearby.OutcomeAsync());
        Assert.True(await distant.OutcomeAsync() is Outcome.Rejected { Reason: "rolled-back" });
        Assert.IsType<Outcome.Rejected>(await club.RelayAsync(new Amend(far, "c"), id));
        await club.RelayAsync(new Jot(far, "b"));
        Assert.True((await club.ReplayAsync(await club.LetterAsync())).Succeeded);
        Assert.Equal("bc", await club.TextAsync(far));
    }

    [Fact]
    public async Task Accepted_command_stays_accepted_when_its_row_is_sent_again_without_its_personal_data()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var id = ClubHost.NewId();
        await club.RelayAsync(new Jot("ann", "a"));
        await club.RelayAsync(new Sign("ann", "Annabel"), id);
        await club.Book.PersonalData.ForgetAsync(new("diary/ann"));

        Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Sign("ann", "Annabel"), id));
        Assert.Equal("a7", await club.TextAsync("ann"));
    }

    [Fact]
    public async Task Marked_type_is_never_taken_for_plain_and_others_only_briefly()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        var clock = new MinuteClock();
        var (types, jot) = (new PlainTypes(clock), typeof(Jot).ToString());

        Assert.Matches("not encrypt", Assert.Throws<DaybookException>(() => types.Note(typeof(Sign).ToString(), club.Book.Model)).Message);
        types.Note(jot, club.Book.Model);
        Assert.True(types.IsRecent(jot));
        clock.Minutes = 2;
        Assert.False(types.IsRecent(jot));
    }

    [Fact]
    public async Task Dismissed_and_unsaved_commands_are_not_reported_as_rolled_back()
    {
        await using var club = new ClubHost { Doorman = { Rejects = true } };
        await club.StartAsync();
        var dismissed = await club.QueueAsync(new Jot("ann", "a"));
        await dismissed.OutcomeAsync();
        await dismissed.DismissAsync();
        Assert.True(await dismissed.OutcomeAsync() is Outcome.Rejected { Reason: "discarded" });

        await using var db = club.Open();
        db.Remove(new ClubMember { Id = "nobody" });
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());
        var unsaved = db.Enqueue(new Jot("ann", "b"));
        Assert.Matches("has not been saved", (await Assert.ThrowsAsync<DaybookException>(() => unsaved.OutcomeAsync().AsTask())).Message);
    }

    [Fact]
    public async Task Owner_without_the_outbox_lets_a_caller_wait()
    {
        await using var club = new ClubHost();
        await club.StartAsync();

        Assert.False(await club.Book.Client.Partitions.QueryAsync(new RelayQuery("later", Key, awaitsRow: true), default));
    }

    [Fact]
    public void Tenant_that_has_used_its_share_leaves_room_for_others()
    {
        var shares = new TenantShares(10);

        Assert.True(shares.TryTake("north", 11));
        Assert.False(shares.TryTake("north", 1));
        Assert.True(shares.TryTake("south", 1));
        shares.Release("north", 11);
        Assert.True(shares.TryTake("north", 1));
    }

    [Theory, InlineData(4), InlineData(1000)]
    public void Tenants_that_hang_do_not_stop_the_relay(int hanging)
    {
        var shares = new TenantShares(4000);

        var taken = Enumerable.Range(0, hanging)
            .Select(tenant => Enumerable.Range(0, 4000).TakeWhile(_ => shares.TryTake($"t{tenant}", 1)).Count()).ToList();

        Assert.Equal((1000, 750), (taken[0], taken[1]));
        Assert.True(shares.HasRoom);
        Assert.True(shares.TryTake("healthy", 1));
    }

    private sealed class MinuteClock : TimeProvider
    {
        public int Minutes { get; set; }

        public override long GetTimestamp() => Minutes * 60 * TimestampFrequency;
    }

    private static string FarFromAnn(ClubHost club)
    {
        var map = club.Book.Client.Partitions.Map;
        return Enumerable.Range(0, 100).Select(number => $"d{number}")
            .First(name => map.Of(new StreamId($"diary/{name}")) != map.Of(new StreamId("diary/ann")));
    }
}
