using System.Text;
using System.Text.Json.Serialization;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Shapes;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Subjects;
using Daybook.Testing.Releases;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Personal data in timers, results and prepared values, across releases and erasure.</summary>
public sealed class PersonalValueTests
{
    private const string Email = "ann@example.org";

    private static readonly StreamId s_ann = StreamId.For("guest", "ann");

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private MemorySubjectKeyStore _keys = new();

    [Fact]
    public async Task Encrypted_timer_passes_the_release_check_and_is_sent_whole()
    {
        var timer = await PlanAsync(new Before.Mail { Guest = "ann", To = Email, Verdict = Verdict.Declined });
        Assert.Empty(await StoredEvents.FoldAsync(book => Place(book).AddHandlers(typeof(Before))));
        await using var book = await Place(new()).AddHandlers(typeof(Before)).OpenAsync();
        Assert.Equal($"{Email} Declined", Assert.IsType<Outcome.Accepted>(await timer.SendAsync(book, default)).Result);
    }

    [Theory]
    [InlineData(typeof(Reordered), "would be read as Inserted.Approved")]
    [InlineData(typeof(Respelled), "stored values have \"to\"")]
    public async Task Encrypted_timer_whose_command_has_changed_is_found_and_never_sent(Type release, string finding)
    {
        var timer = await PlanAsync(new Before.Mail { Guest = "ann", To = Email, Verdict = Verdict.Declined });
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Place(book).AddHandlers(release)));
        Assert.Contains(finding, failure.Error, StringComparison.Ordinal);
        await using var book = await Place(new()).AddHandlers(release).OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await timer.SendAsync(book, default));
        Assert.Contains(finding, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Timer_without_a_stamp_is_compared_with_the_first_recorded_shape()
    {
        var timer = await PlanAsync(new Before.Mail { Guest = "ann", To = null, Verdict = Verdict.Declined });
        timer = timer with { Body = ShapeStamp.Remove(timer.Body) };
        await using (var same = await Place(new()).AddHandlers(typeof(Before)).OpenAsync())
            Assert.Equal(" Declined", Assert.IsType<Outcome.Accepted>(await timer.SendAsync(same, default)).Result);
        await using var book = await Place(new()).AddHandlers(typeof(Reordered)).OpenAsync();
        var next = timer with { Id = Guid.NewGuid() };
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await next.SendAsync(book, default));
        Assert.Contains("would be read as Inserted.Approved", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Release_check_finds_a_rename_in_an_encrypted_event_that_is_older_than_the_shapes()
    {
        await using (var book = await Place(new()).AddEvent<Paid>().OpenAsync())
            await book.Streams.AppendAsync(new StreamId("bill/a"), ExpectedVersion.Any,
                new[] { new EventData("inn.paid", """{"payer":"Ann","amount":25}"""u8.ToArray()) }, Books.NewId());
        await _records.DeleteAsync("shapes/0", (await _records.ReadAsync("shapes/0"))!.Version);
        Assert.Empty(await StoredEvents.FoldAsync(book => Place(book).AddEvent<Paid>()));
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Place(book).AddEvent<PaidAsFee>()));
        Assert.Contains("stored values have \"amount\"", failure.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unmarked_member_of_a_timer_is_erased_with_the_personal_data_of_its_decision()
    {
        var timer = await PlanAsync(new Remind("ann", Email, $"not {Email[..3]}"), Email);
        Assert.DoesNotContain(Email, Encoding.UTF8.GetString(timer.Body), StringComparison.Ordinal);
        await using var book = await Place(new()).OpenAsync();
        Assert.Equal($"{Email}|not ann", Assert.IsType<Outcome.Accepted>(await timer.SendAsync(book, default)).Result);
        await book.PersonalData.ForgetAsync(s_ann);
        var next = timer with { Id = Guid.NewGuid() };
        Assert.Equal("|", Assert.IsType<Outcome.Accepted>(await next.SendAsync(book, default)).Result);
    }

    [Fact]
    public async Task Book_whose_only_personal_data_is_in_a_timer_refuses_another_key_store()
    {
        await PlanAsync(new Before.Mail { Guest = "ann", To = Email });
        _keys = new();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Place(new()).OpenAsync());
        Assert.Contains("guest/ann", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Large_book_without_personal_data_is_not_read_at_each_start()
    {
        await using (var book = await Place(new()).OpenAsync())
            await book.Streams.AppendAsync(new StreamId("log/a"), ExpectedVersion.Any,
                Enumerable.Repeat(new EventData("line", "{}"u8.ToArray()), 1000).ToArray(), Books.NewId());
        await (await Place(new()).OpenAsync()).DisposeAsync();
        Assert.NotNull(await _records.ReadAsync(BookKeys.KeysCheck));
    }

    [Fact]
    public async Task Error_of_a_failed_timer_does_not_quote_its_personal_members()
    {
        await using var book = await Place(new()).OpenAsync();
        await book.Send(new Arrive("ann", null, new Bounce("ann", Email), Days: 0));
        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.State == ProjectionState.Parked), "the timer has failed");
        var parked = Assert.Single(book.Projections.Status, status => status.State == ProjectionState.Parked);
        Assert.EndsWith("*** has bounced", parked.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scenario_compares_a_timer_whose_personal_member_is_not_the_last()
    {
        var mail = new Before.Mail { Guest = "ann", To = Email };
        await Scenario.For(typeof(Before)).When(new Before.Postpone("ann")).Then<Guest>(
            "ann", new Arrived(null), new ScheduledCommand(mail, DateTimeOffset.UnixEpoch, "mail"));
    }

    [Fact]
    public async Task Marks_in_items_and_derived_types_protect_results_and_prepared_values()
    {
        (object Command, CommandId Id)[] sent =
            [(new ListContacts("ann"), Books.NewId()), (new Locate("ann"), Books.NewId()), (new Verify("ann", Email), Books.NewId())];
        await using var book = await Place(new()).OpenAsync();
        foreach (var (command, id) in sent)
            await book.SendAsync(command, id);
        Assert.Equal(new Contact(Email), Assert.Single(Assert.IsType<List<Contact>>(await ResultAsync(0))));
        Assert.Equal(new Inbox(Email), await ResultAsync(1));
        Assert.Equal(Email.Length, await ResultAsync(2));
        Assert.False(await IsStoredAsync(Email));
        await book.PersonalData.ForgetAsync(s_ann);
        Assert.Equal((null, null), (await ResultAsync(0), await ResultAsync(1)));

        async Task<object?> ResultAsync(int i) => ((Outcome.Accepted)await book.SendAsync(sent[i].Command, sent[i].Id)).Result;
    }

    [Fact]
    public async Task Marked_result_that_quotes_another_aggregate_is_erased_with_that_one()
    {
        var id = Books.NewId();
        await using var book = await Place(new()).OpenAsync();
        await book.Send(new Arrive("ann", Email, new Remind("ann", "", "")));
        Assert.Equal(new Contact(Email), Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Bill("d", "ann"), id)).Result);
        await book.PersonalData.ForgetAsync(s_ann);
        Assert.Equal(new Contact(null), Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Bill("d", "ann"), id)).Result);
    }

    private DaybookBuilder Place(DaybookBuilder book) =>
        book.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).UseSubjectKeys(_keys).Configure(o => o.Partitions = 1)
            .AddTimers().AddHandlers(typeof(Guests)).AddPreparation<AddressBook>();

    private async Task<StoredCommand> PlanAsync(object command, string? email = null)
    {
        await using var book = await Place(new()).AddHandlers(typeof(Before)).OpenAsync();
        await book.Send(new Arrive("ann", email, command));
        var timer = await book.StoredEventsAsync().Select(e => book.Model.Codec.Read(e)).OfType<CommandScheduled>()
            .SingleAsync();
        return new StoredCommand(Guid.NewGuid(), timer.Command, timer.Body, "test", null, null, null);
    }

    private async Task<bool> IsStoredAsync(string text)
    {
        await foreach (var id in _ledgers.ListAsync())
        {
            var ledger = await _ledgers.OpenAsync(id);
            if (ledger.LastAddConfirmed.Value >= 0 && await ledger.ReadAsync(new(0), ledger.LastAddConfirmed)
                .AnyAsync(entry => entry.Data.Span.IndexOf(Encoding.UTF8.GetBytes(text)) >= 0))
                return true;
        }
        return false;
    }

    internal sealed record Arrive(string Guest, [PersonalData] string? Email, object Timer, int Days = 30);

    internal sealed record Remind(string Guest, string To, string Text);

    internal sealed record Bounce(string Guest, [PersonalData] string To);

    internal sealed record ListContacts(string Guest);

    internal sealed record Locate(string Guest);

    internal sealed record Verify(string Guest, [PersonalData] string Email);

    internal sealed record Bill(string Diary, string Guest);

    internal sealed record Verified(string Address);

    internal sealed record Contact([PersonalData] string? Email);

    [JsonDerivedType(typeof(Inbox), "inbox")]
    internal abstract record Channel;

    internal sealed record Inbox([PersonalData] string? Email) : Channel;

    [EventType("inn.arrived")]
    internal sealed record Arrived([PersonalData] string? Email);

    [EventType("inn.paid", ChangesState = false)]
    internal sealed record Paid([PersonalData] string? Payer, decimal Amount);

    [EventType("inn.paid", ChangesState = false)]
    internal sealed record PaidAsFee([PersonalData] string? Payer, decimal Fee);

    internal sealed record Guest(string? Email)
    {
        public static Guest Create(Arrived e) => new(e.Email);
    }

    internal sealed class AddressBook : IPrepare<ListContacts, List<Contact>>, IPrepare<Verify, Verified>
    {
        public ValueTask<List<Contact>> PrepareAsync(
            ListContacts command, CommandId id, CommandOptions options, CancellationToken cancellationToken) => new([new Contact(Email)]);

        public ValueTask<Verified> PrepareAsync(
            Verify command, CommandId id, CommandOptions options, CancellationToken cancellationToken) => new(new Verified(command.Email));
    }

    private static class Guests
    {
        public static Decision Handle(Arrive c, Guest? guest, CommandContext context) =>
            Decision.Emit(new Arrived(c.Email)).Schedule(c.Timer, context.Time.AddDays(c.Days), "mail");

        public static Decision<string> Handle(Remind c, Guest guest) => Decision.Nothing.Return($"{c.To}|{c.Text}");

        public static Decision Handle(Bounce c, Guest guest) => throw new InvalidOperationException($"{c.To} has bounced");

        public static Decision<List<Contact>> Handle(ListContacts c, Guest? guest, [Prepared] List<Contact> found) =>
            Decision.Nothing.Return(found);

        public static Decision<Channel> Handle(Locate c, Guest? guest) => Decision.Nothing.Return<Channel>(new Inbox(Email));

        public static Decision<int> Handle(Verify c, Guest? guest, [Prepared] Verified found) =>
            Decision.Nothing.Return(found.Address.Length);

        public static Decision<Contact> Handle(Bill c, Diary? diary, Guest guest) => Decision.Nothing.Return(new Contact(guest.Email));
    }

    private static class Before
    {
        public static Decision<string> Handle(Mail c, Guest guest) => Decision.Nothing.Return($"{c.To} {c.Verdict}");

        public static Decision Handle(Postpone c, Guest? guest) =>
            Decision.Emit(new Arrived(null)).Schedule(new Mail { Guest = c.Guest, To = Email }, DateTimeOffset.UnixEpoch, "mail");

        public sealed record Postpone(string Guest);

        [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
        public sealed record Mail
        {
            public required string Guest { get; init; }

            [PersonalData]
            public required string? To { get; init; }

            public Verdict Verdict { get; init; }
        }
    }

    private static class Reordered
    {
        public static Decision Handle(Mail c, Guest guest) => Decision.Nothing;

        public sealed record Mail(string Guest, [PersonalData] string? To, Inserted Verdict);
    }

    private static class Respelled
    {
        public static Decision Handle(Mail c, Guest guest) => Decision.Nothing;

        public sealed record Mail(string Guest, [PersonalData] string? Recipient, Verdict Verdict);
    }
}
