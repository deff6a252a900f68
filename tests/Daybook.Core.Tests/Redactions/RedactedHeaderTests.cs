using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;
using Daybook.Servers.Leaks;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

[Slow]
public sealed class RedactedHeaderTests
{
    private const string Address = "203.0.113.177", User = "ann@example.org";

    private static readonly CommandOptions s_options = new()
    {
        User = User,
        Headers = new Dictionary<string, string> { ["client.ip"] = Address, ["channel"] = "web" },
    };

    [Fact]
    public async Task Header_and_user_leave_every_place_and_a_retry_keeps_its_outcome()
    {
        await using var cards = await new CardBook().OpenAsync();
        var (charge, id) = (new ChargeCard("ann", "inn", Card, FraudCheck.Suspicious), Books.NewId());
        await cards.Book.SendAsync(charge, id, s_options);
        await cards.Book.IdleAsync();
        Assert.Contains("Journal", await cards.SearchAsync(Address));
        var request = Request with { Fields = [new("$headers.client.ip", "a longer replacement"), new("/$headers/daybook.user")] };

        var report = await cards.Book.Admin.RedactAsync(request);

        Assert.Empty(report.Remains);
        for (var opening = 0; opening < 2; opening++, await cards.OpenAsync())
        {
            Assert.Empty((await cards.SearchAsync(Address)).Concat(await cards.SearchAsync(User)));
            var letters = new LetterStore(cards.Coordinator);
            var key = Assert.Single(await letters.ListAsync(default)).Key;
            var copy = await letters.ReadEventAsync(key, (await letters.ReadAsync(key, default))!, default);
            Assert.All([copy, await FirstOfAsync(cards, "payer/ann"), await FirstOfAsync(cards, "merchant/inn")], recorded => Assert.Equal(
                ["channel=web", "client.ip=a longer replacement", "daybook.user=[redacted]"],
                recorded.Metadata.Headers!.Select(each => $"{each.Key}={each.Value}").Order()));
            Assert.Equal(new CardSlip(Card), Assert.IsType<Outcome.Accepted>(await cards.Book.SendAsync(charge, id, s_options)).Result);
        }
        Assert.Empty((await cards.Book.Admin.RedactAsync(request)).Streams);
    }

    [Fact]
    public async Task States_and_read_models_of_the_commands_other_aggregates_follow()
    {
        await using var cards = await new CardBook
        {
            Configure = builder => builder.AddHandlers(typeof(DoorHandlers)).AddReadModel<Door>(),
        }.OpenAsync();
        await cards.Book.SendAsync(new Pass("front", "back"), Books.NewId(), s_options);
        await cards.Book.SendAsync(new Pass("back", "side"), Books.NewId());
        Assert.Equal(Address, (await cards.Book.ReadModel<Door>().GetAsync("back"))!.From);

        var report = await cards.Book.Admin.RedactAsync(new(new("door/front"), [1], [new("$headers.client.ip")], "GDPR"));

        Assert.Equal(["door/front", "door/back"], report.Streams.Select(each => each.Stream.Value));
        Assert.Equal(new Door("[redacted]", 2), (await cards.Book.ReadAsync<Door>("back")).State);
        Assert.Equal(new Door("[redacted]", 2), await cards.Book.ReadModel<Door>().GetAsync("back"));
        Assert.Empty(await cards.SearchAsync(Address));
    }

    [Fact]
    public async Task Wildcard_reaches_headers_only_below_their_name()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.Book.SendAsync(new ChargeCard("ann", "inn", Card, 1), Books.NewId(), s_options);

        Assert.Equal(["/$headers/channel", "/$headers/client.ip", "/$headers/daybook.user"], await FieldsAsync("$headers.*"));
        Assert.Equal(["/amount", "/card", "/merchant", "/payer"], await FieldsAsync("*"));

        async Task<IEnumerable<string>> FieldsAsync(string path) =>
            (await cards.Book.Admin.PreviewRedactionAsync(Request with { Fields = [new(path)] })).Streams[0].Fields.Order();
    }

    [Theory]
    [InlineData("$headers.ip", true, "It has: daybook.user, client.ip, channel.")]
    [InlineData("$headers.channel", false, "daybook upgrade finalize")]
    public async Task Missing_header_and_the_previous_level_are_refused(string path, bool isFinalized, string expected)
    {
        await using var cards = new CardBook();
        if (!isFinalized)
            await cards.Coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        await cards.OpenAsync();
        await cards.Book.SendAsync(new ChargeCard("ann", "inn", Card, 1), Books.NewId(), s_options);

        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await cards.Book.Admin.RedactAsync(Request with { Fields = [new(path)] }));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Empty(await cards.NoticesAsync());
    }

    private static ValueTask<RecordedEvent> FirstOfAsync(CardBook cards, string stream) =>
        cards.Book.Streams.ReadAsync(new StreamId(stream)).FirstAsync();

    [EventType("doors.passed")]
    public sealed record Passed;

    public sealed record Door(string? From, int Passes)
    {
        public static Door Create(Passed e, EventContext context) => new(context.Metadata.Headers?.GetValueOrDefault("client.ip"), 1);

        public Door Apply(Passed e) => this with { Passes = Passes + 1 };
    }

    public sealed record Pass(string First, string Second);

    public static class DoorHandlers
    {
        public static Decision Handle(Pass c, [KeyedBy("First")] Door? first, [KeyedBy("Second")] Door? second) =>
            Decision.On(c.First).Emit(new Passed()).On(c.Second).Emit(new Passed());
    }
}
