using System.Text;
using System.Text.Json.Nodes;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Servers.Leaks;

namespace Daybook.Core.Tests.Redactions;

/// <summary>Text that matches an old value, and may not be a copy of it.</summary>
public sealed class DoubtfulMatchTests
{
    private const string Wrong = "2 Station Road", Scheduled = "daybook.command-scheduled.v1";

    private static readonly RedactionRequest s_request =
        new(new StreamId("parcel/1"), [1], [new("address")], "Wrong person") { ExcludeDoubtful = true };

    [Theory]
    [InlineData(Wrong, "12 Station Road"), InlineData(Wrong, "Flat 1, 2 Station Road"), InlineData(Wrong, Wrong)]
    [InlineData("brien@example.org", "o'brien@example.org")]
    [InlineData("ann@example.org", "jo.ann@example.org"), InlineData("上海市南京东路一百号", "上海市南京东路一百号三楼")]
    public async Task Copies_of_another_events_value_stay_and_are_listed(string wrong, string right)
    {
        await using var book = await Add(new DaybookBuilder().UseMemory()).OpenAsync();
        var first = await book.Send(new Label("1", wrong));
        await book.Send(new Label("1", right));
        var (confirmed, refused) = (await book.Send(new Confirm("1")), await book.Send(new Ship("1", "")));

        var report = await book.Admin.RedactAsync(s_request);

        Assert.Equal("[redacted]", await TextAsync(book, first));
        Assert.Equal((right, null), (await TextAsync(book, confirmed), await TextAsync(book, refused)));
        Assert.Equal((right, 0), (await TimerAsync(book), report.Streams[0].Timers));
        Assert.Contains("The command of the timer in version 3 of 'parcel/1'.", report.Doubtful);
        Assert.Contains($"The result of command {confirmed.CommandId}.", report.Doubtful);
    }

    [Fact]
    public async Task Redaction_is_refused_until_its_doubtful_matches_are_decided()
    {
        await using var book = await Add(new DaybookBuilder().UseMemory()).OpenAsync();
        var labeled = await book.Send(new Label("1", Wrong));
        await book.Send(new Confirm("1", " East"));

        var refusal = await Assert.ThrowsAsync<DaybookException>(
            () => book.Admin.RedactAsync(s_request with { ExcludeDoubtful = false }).AsTask());

        Assert.Contains("The command of the timer in version 2 of 'parcel/1'.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(Wrong, await TextAsync(book, labeled));
    }

    [Fact]
    public async Task Short_value_leaves_the_rejections_of_its_stream_and_no_hash_confirms_it()
    {
        await using var book = await Add(new DaybookBuilder().UseMemory()).OpenAsync();
        var labeled = await book.Send(new Label("1", "Ulm"));
        var refused = await book.Send(new Ship("1", ""));

        await book.Admin.RedactAsync(s_request);

        Assert.Null(await TextAsync(book, refused));
        Assert.Equal(await book.OutcomeOfAsync(labeled.CommandId), await book.SendAsync(new Label("1", "Hof"), labeled.CommandId));
    }

    [Theory]
    [InlineData("", false, "[redacted]"), InlineData(" East", false, $"{Wrong} East"), InlineData(" East", true, "[redacted] East")]
    public async Task Part_of_a_timers_value_changes_only_on_request(string suffix, bool includes, string expected)
    {
        await using var book = await Add(new DaybookBuilder().UseMemory()).OpenAsync();
        await book.Send(new Label("1", Wrong));
        await book.Send(new Confirm("1", suffix));

        var report = await book.Admin.RedactAsync(s_request with { IncludeDoubtful = includes, ExcludeDoubtful = !includes });

        Assert.Equal(expected, await TimerAsync(book));
        Assert.Equal(expected.StartsWith(Wrong, StringComparison.Ordinal) ? 1 : 0, report.Doubtful.Count);
    }

    [Theory, InlineData(Wrong), InlineData("ann@example.org")]
    public async Task Outcomes_of_the_values_real_owner_stay(string value)
    {
        await using var book = await Add(new DaybookBuilder().UseMemory()).OpenAsync();
        await book.Send(new Label("1", value));
        await book.Send(new Label("2", value));
        var (confirmed, refused) = (await book.Send(new Confirm("2")), await book.Send(new Ship("2", "")));

        var report = await book.Admin.RedactAsync(s_request);

        Assert.Equal((value, $"Not to {value}."), (await TextAsync(book, confirmed), await TextAsync(book, refused)));
        Assert.Equal(2, report.Doubtful.Count);
    }

    [Fact]
    public async Task State_that_cannot_be_folded_keeps_a_longer_value()
    {
        await using var book = await new ReleasedBook(builder => Add(builder).Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 1)))
            .OpenAsync();
        await book.Send(new Label("1", "none"));
        await ReleasedBook.TruncateAsync(book);
        await book.Send(new Label("1", Wrong));
        await book.Send(new Label("1", $"1{Wrong}"));

        var report = await book.Admin.RedactAsync(s_request with { Versions = [2] });

        Assert.Equal(new Parcel($"1{Wrong}"), (await book.ReadAsync<Parcel>("1")).State);
        Assert.Contains("The stored state of 'parcel/1'.", report.Doubtful);
    }

    [Theory]
    [InlineData(Wrong, "to {0}.", true), InlineData(Wrong, "1{0}", false), InlineData(Wrong, "1/{0}", false)]
    [InlineData("ann@example.org", "{0}.uk", false), InlineData("ann@example.org", "zoé{0}", false)]
    [InlineData(CardBook.Card, "卡号{0}无效", true), InlineData(CardBook.Card, "GET /cards/{0}", true)]
    public void Match_in_a_message_must_not_be_part_of_a_longer_word(string value, string form, bool isCertain)
    {
        var old = OldValues.Of(Guid.NewGuid(), [(JsonValues.Read(Encoding.UTF8.GetBytes($"\"{value}\""))![0], "\"x\"")]);
        var check = new CopyCheck(isStrict: true, CopyPlace.Message, []);

        Assert.Equal(string.Format(null, form, isCertain ? "x" : value), old.Mask(string.Format(null, form, value), Reach.Long, check));
        Assert.Equal(!isCertain, check.HasDoubts);
    }

    [Fact]
    public void Order_of_an_earlier_release_replaces_what_its_dry_run_has_listed()
    {
        var earlier = new RedactionPlan(["parcel/1"], [], new(Guid.Empty, []), "PCI", null, default).ToJson();

        Assert.False(RedactionPlan.Parse(earlier).CertainOnly);
        Assert.Equal($"{earlier[..^1]},\"certainOnly\":true}}", (RedactionPlan.Parse(earlier) with { CertainOnly = true }).ToJson());
    }

    private static DaybookBuilder Add(DaybookBuilder builder) => builder.AddHandlers(typeof(Handlers)).AddTimers();

    private static async Task<string> TimerAsync(Book book) =>
        $"{JsonNode.Parse((await book.StoredEventsAsync().SingleAsync(e => e.Type == Scheduled)).Data.Span)!["body"]!["address"]}";

    private static async Task<string?> TextAsync(Book book, Outcome sent) => await book.OutcomeOfAsync(sent.CommandId) switch
    {
        Outcome.Rejected rejected => rejected.Detail,
        var other => (string?)Assert.IsType<Outcome.Accepted>(other).Result,
    };

    [EventType("redactions.labeled")]
    public sealed record Labeled(string Address);

    public sealed record Parcel(string Address)
    {
        public static Parcel Create(Labeled e) => new(e.Address);

        public Parcel Apply(Labeled e) => this with { Address = e.Address };
    }

    public sealed record Label(string Parcel, string Address);

    public sealed record Confirm(string Parcel, string Suffix = "");

    public sealed record Ship(string Parcel, string Address);

    public static class Handlers
    {
        public static Decision<string> Handle(Label c, Parcel? parcel) => Decision.Emit(new Labeled(c.Address)).Return(c.Address);

        public static Decision<string> Handle(Confirm c, Parcel parcel) =>
            Decision.Nothing.Schedule(new Ship(c.Parcel, parcel.Address + c.Suffix), CardHandlers.Renewal, "ship").Return(parcel.Address);

        public static Decision Handle(Ship c, Parcel parcel) => Decision.Reject("held", $"Not to {parcel.Address}.");
    }
}
