using Daybook.Projections;
using Daybook.Servers.Leaks;
using Daybook.Testing;
using Daybook.Testing.Scenarios;
using Daybook.Testing.Time;

namespace Daybook.Embedded.Tests.Subjects;

/// <summary>An address takes every way into a folder, and is in none of its files once the person is forgotten.</summary>
[Slow]
public sealed class NoTraceTests : IDisposable
{
    private const string Email = "ann.somebody@example.org";

    private static readonly CommandId s_joining = CommandId.From("test", "join");
    private static readonly StreamId s_ann = StreamId.For("reader", "ann");

    private readonly TemporaryFolder _folder = new();
    private readonly ManualTime _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Claims_results_rejections_timers_parked_events_and_read_models_leave_no_trace()
    {
        await using var book = await OpenAsync();
        await book.SendAsync(new Subscribe("ann", Email), s_joining);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => book.SendAsync(new Subscribe($"{i}", $"r{i}@x.org"), NewId()).AsTask()));
        Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Subscribe("twin", Email), NewId()));
        Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Subscribe("ann", "new@example.org"), NewId()));
        await book.SendAsync(new Ask("ann"), NewId());
        await ParkAsync(book);
        await book.WaitUntilSettledAsync(Wait.Limit);
        Assert.NotNull(await book.ReadModel<Contact>().GetAsync(s_ann.Value));
        Assert.NotEmpty(FilesWith(Email));

        foreach (var position in (await book.PersonalData.ForgetAsync(s_ann)).Positions)
            await book.Projections.WaitForAsync("contacts", position);
        Assert.Empty(FilesWith(Email));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Subscribe("twin", Email), NewId()));
    }

    [Fact]
    public async Task Read_model_of_a_tenant_leaves_no_trace()
    {
        await using var book = await OpenAsync();
        var north = book.ForTenant("north");
        await north.SendAsync(new Subscribe("ann", Email), s_joining);
        await book.WaitUntilSettledAsync(Wait.Limit);
        Assert.NotNull(await north.ReadModel<Contact>().GetAsync(s_ann.Value));
        Assert.NotEmpty(FilesWith(Email));

        await book.Projections.WaitForAsync("contacts", (await north.PersonalData.ForgetAsync(s_ann)).Positions);
        Assert.Empty(FilesWith(Email));
    }

    [Fact]
    public async Task Retry_gets_the_same_outcome_until_the_person_is_forgotten()
    {
        (object Command, CommandId Id)[] sent = [(new Subscribe("ann", Email), s_joining), (new Ask("ann"), NewId()),
            (new Subscribe("ann", "new@example.org"), NewId())];
        string[] expected = [$"{new Receipt(Email, 7)}", Email, $"She has {Email}."];
        await using (var first = await OpenAsync())
            Assert.Equal(expected, await SendAsync(first));
        await using var book = await OpenAsync();
        Assert.Equal(expected, await SendAsync(book));
        await book.PersonalData.ForgetAsync(s_ann);
        Assert.Equal([$"{new Receipt("", 7)}", "", ""], await SendAsync(book));

        async Task<List<string>> SendAsync(Book open)
        {
            var answers = new List<string>();
            foreach (var (command, id) in sent)
            {
                var outcome = await open.SendAsync(command, id);
                answers.Add($"{(outcome as Outcome.Accepted)?.Result}{(outcome as Outcome.Rejected)?.Detail}");
            }
            return answers;
        }
    }

    [Fact]
    public async Task Timer_delivers_personal_members_unless_they_were_erased()
    {
        await using var book = await OpenAsync();
        await book.SendAsync(new Subscribe("ann", Email), NewId());
        await book.SendAsync(new Subscribe("bob", "bob@example.org"), NewId());
        await book.PersonalData.ForgetAsync(s_ann);
        _time.Advance(TimeSpan.FromDays(2));
        await Wait.UntilAsync(
            async () =>
            {
                _time.Advance(TimeSpan.FromSeconds(1));
                return await book.Streams.ReadAllAsync(filter: new() { Types = ["news.greeted.v1"] }).CountAsync() == 2;
            },
            "both timers have fired");
        Assert.Equal((0, 15), ((await book.ReadAsync<Reader>("ann")).State!.Greeted, (await book.ReadAsync<Reader>("bob")).State!.Greeted));
    }

    [Fact]
    public async Task Scenario_compares_the_command_of_a_timer_decrypted() => await Scenario.For(typeof(Postponing))
        .Given<Reader>("ann", new Subscribed(Email))
        .When(new Postpone("ann")).Then<Reader>("ann", new ScheduledCommand(new Greet("ann", Email), DateTimeOffset.UnixEpoch, "greet"));

    private static CommandId NewId() => new(Guid.NewGuid());

    private static async Task ParkAsync(Book book)
    {
        using var stop = new CancellationTokenSource();
        var mailing = MailAsync();
        await Wait.UntilAsync(async () => (await book.Streams.ParkedAsync("mailer")).Count > 0, "her event is parked");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => mailing);
        Assert.Equal("*** has bounced", Assert.Single(await book.Streams.ParkedAsync("mailer")).Reason);

        async Task MailAsync()
        {
            var filter = new EventFilter { Types = ["news.subscribed.v1"] };
            await foreach (var delivered in book.Streams.SubscribeAsync("mailer", filter, null, stop.Token))
            {
                if (delivered.Recorded.Stream == s_ann)
                    delivered.Park($"{Email} has bounced");
            }
        }
    }

    private SortedSet<string> FilesWith(string text) => new LeakSearch(text).InFolder(_folder.Path).Places;

    private ValueTask<Book> OpenAsync() => new DaybookBuilder()
        .UseEmbedded(_folder.Path).AddHandlers(typeof(Handlers)).AddHandlers(typeof(Postponing)).AddPreparation<Lookup>()
        .AddTimers().AddProjection<Contacts, Contact>()
        .Configure(options => (options.Partitions, options.SnapshotEvery) = (2, 1)).OpenAsync(time: _time);

    internal sealed record Subscribe(string Reader, [PersonalData] string Email);

    internal sealed record Greet(string Reader, [PersonalData] string Email);

    internal sealed record Postpone(string Reader);

    internal sealed record Ask(string Reader);

    internal sealed record Receipt([PersonalData] string Email, int Issue);

    internal sealed record Profile([PersonalData] string? Email);

    internal sealed record Contact(string? Email);

    [EventType("news.subscribed.v1")]
    internal sealed record Subscribed([PersonalData] string? Email);

    [EventType("news.greeted.v1")]
    internal sealed record GreetingSent(int Length);

    internal sealed record Reader([Unique] string? Email, int? Greeted)
    {
        public static Reader Create(Subscribed e) => new(e.Email, null);

        public Reader Apply(GreetingSent e) => this with { Greeted = e.Length };
    }

    internal sealed class Lookup : IPrepare<Ask, Profile>
    {
        public ValueTask<Profile> PrepareAsync(Ask command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Profile(Email));
    }

    [Projection("contacts")]
    internal sealed class Contacts : IDocumentProjection<Contact>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
        {
            Subscribed => [projected.Recorded.Stream.Value],
            DataSubjectForgotten forgotten when forgotten.Subject == s_ann.Value => [forgotten.Subject],
            _ => [],
        };

        public Contact? Apply(string key, Contact? document, ProjectedEvent projected) =>
            projected.Body is Subscribed e ? new(e.Email) : null;
    }

    internal static class Handlers
    {
        public static Decision<Receipt> Handle(Subscribe c, Reader? reader, CommandContext context) => reader is null
            ? Decision.Emit(new Subscribed(c.Email)).Schedule(new Greet(c.Reader, c.Email), context.Time.AddDays(1), "greet")
                .Return(new Receipt(c.Email, 7))
            : Decision.Reject("subscribed", $"She has {reader.Email}.");

        public static Decision<string> Handle(Ask c, Reader reader, [Prepared] Profile profile) => Decision.Nothing.Return(profile.Email!);
    }

    internal static class Postponing
    {
        public static Decision Handle(Greet c, Reader reader) => Decision.Emit(new GreetingSent(c.Email.Length));

        public static Decision Handle(Postpone c, Reader reader) =>
            Decision.Nothing.Schedule(new Greet(c.Reader, reader.Email!), DateTimeOffset.UnixEpoch, "greet");
    }
}
