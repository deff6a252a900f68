using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Servers.Leaks;
using Daybook.Subjects;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

/// <summary>Which copies of an old value change, and which only look like one.</summary>
public sealed class CopiedValueTests
{
    private static readonly RedactionRequest s_request =
        new(new StreamId("till/till-number-1"), [1], [new("note")], "PCI") { ExcludeDoubtful = true };

    [JsonConverter(typeof(JsonStringEnumConverter<Tender>))]
    public enum Tender { Cash, CreditCard }

    [Theory]
    [InlineData("creditCard", """{"creditCard":1,"a":"creditCards","$type":"creditCard"}""", null)]
    [InlineData("creditCard", """{"creditCardFee":25,"a":"by creditCard."}""", """{"creditCardFee":25,"a":"by x."}""")]
    [InlineData("20260101", """{"amount":20260101,"id":"120260101"}""", null)]
    [InlineData("2026-01-01", """{"at":"2026-01-01T10:00:00Z"}""", null)]
    [InlineData(Card, $$"""{"{{Card}}":{{Card}}1,"a":["no{{Card}}0"],"b":{{Card}}}""", $$"""{"{{Card}}":{{Card}}1,"a":["nox0"],"b":0}""")]
    public void Names_other_numbers_and_longer_words_stay(string value, string json, string? expected)
    {
        var old = OldValues.Of(Guid.NewGuid(), [(JsonValues.Read(Encoding.UTF8.GetBytes($"\"{value}\""))![0], "\"x\"")]);
        var ofEarlierRelease = old with { Values = [old.Values[0] with { Hint = null }] };

        Assert.All([old, ofEarlierRelease], values => Assert.Equal(expected,
            values.Mask(Encoding.UTF8.GetBytes(json), Reach.All, CopyCheck.None) is { } masked ? Encoding.UTF8.GetString(masked) : null));
    }

    [Theory, InlineData("till-number-1"), InlineData("CreditCard")]
    public async Task Timer_keeps_its_aggregate_and_what_its_type_needs_and_is_reported(string note)
    {
        await using var cards = await new CardBook { Configure = book => book.AddHandlers(typeof(Handlers)) }.OpenAsync();
        await cards.Book.Send(new NoteAtTill("till-number-1", note));
        await cards.Book.Send(new PlanCount("till-number-1", note));

        var report = await cards.Book.Admin.RedactAsync(s_request);

        Assert.Contains(cards.Book.Engine.Plan.Account.Snapshot(), use => use is { Holder: "removals", Bytes: 0 });
        var timer = await cards.Book.StoredEventsAsync().SingleAsync(e => e.Type == "daybook.command-scheduled.v1");
        var body = JsonNode.Parse(timer.Data.Span)!["body"]!;
        Assert.Equal("till-number-1 [redacted] CreditCard", $"{body["till"]} {body["note"]} {body["tender"]}");
        Assert.Contains(report.Remains, place => place.Contains("is a timer with an old value", StringComparison.Ordinal));
        Assert.DoesNotContain(report.Remains, place => place.Contains(note, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Result_keeps_the_word_that_its_type_needs_and_is_reported()
    {
        await using var cards = await new CardBook { Configure = book => book.AddHandlers(typeof(Handlers)) }.OpenAsync();
        var (pay, id) = (new PayAtTill("till-number-1", "CreditCard"), Books.NewId());
        await cards.Book.SendAsync(pay, id);

        var report = await cards.Book.Admin.RedactAsync(s_request);

        var retried = Assert.IsType<Outcome.Accepted>(await cards.Book.SendAsync(pay, id));
        Assert.Equal(new Slip("[redacted]", Tender.CreditCard), retried.Result);
        Assert.Contains(report.Remains, place => place.Contains(id.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Value_leaves_encrypted_outcomes_and_timers_that_a_truncation_has_kept()
    {
        var (keys, id) = (new MemorySubjectKeyStore(), Books.NewId());
        var stored = new ReleasedBook(builder => builder.AddHandlers(typeof(Handlers)).UseSubjectKeys(keys).AddTimers()
            .Configure(options => options.Partitions = 1));
        await using (var first = await stored.OpenAsync())
        {
            await first.Send(new NoteAtTill("till-number-1", "none"));
            await first.Send(new PlanCount("till-number-1", Card));
            await first.Send(new NoteAtTill("other", "none"));
            await first.SendAsync(new AskAtTill("other", "Ann Smith", Card), id);
            await ReleasedBook.TruncateAsync(first);
            await first.Send(new NoteAtTill("till-number-1", Card));
        }
        await using var book = await stored.OpenAsync(); // it has no key in memory

        var report = await book.Admin.RedactAsync(s_request with { Versions = [3] });

        Assert.Equal(["Rejections: 1."], report.OtherChanges);
        Assert.Equal(1, report.Streams[0].Timers);
        Assert.Equal("Ann Smith has [redacted]", Assert.IsType<Outcome.Rejected>(await book.OutcomeOfAsync(id)).Detail);
        Assert.Empty((await new LeakSearch(Card, "Ann Smith").InLedgersAsync(stored.Ledgers)).Places);
    }

    [Fact]
    public async Task Findings_of_a_partition_cross_the_network()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();
        var old = OldValues.Of(Guid.NewGuid(), [(JsonValues.Read(Encoding.UTF8.GetBytes($"\"{Card}\""))![0], "\"x\"")]);
        var owner = (LocalPartitionClient)cards.Book.Client.Partitions;
        var query = new SurveyQuery(owner.Map.Of(Request.Stream), new RedactionPlan(["payer/ann"], [], old, "PCI", null, default).ToJson());
        using RecordEncoder request = new(), response = new();

        query.Write(request);
        var asked = new RecordDecoder(request.WrittenSpan);
        await SurveyQuery.Read(ref asked).AnswerAsync(owner, response, default);
        var answered = new RecordDecoder(response.WrittenSpan);
        var received = query.ReadResponse(ref answered).ConvertAll(FindingTexts.Of);

        Assert.Equal((await query.ExecuteAsync(owner, default)).Select(FindingTexts.Of), received);
        Assert.Contains("Results of commands: 6.", received);
    }

    [EventType("redactions.noted-at-till")]
    public sealed record NotedAtTill(string Note);

    public sealed record Till(string Note)
    {
        public static Till Create(NotedAtTill e) => new(e.Note);

        public Till Apply(NotedAtTill e) => this with { Note = e.Note };
    }

    public sealed record NoteAtTill(string Till, string Note);

    public sealed record PayAtTill(string Till, string Note);

    public sealed record Slip(string Note, Tender Tender);

    public sealed record PlanCount(string Till, string Note);

    public sealed record CountTill(string Till, string Note, Tender Tender);

    public sealed record AskAtTill(string Till, [PersonalData] string? Name, string Note);

    public static class Handlers
    {
        public static Decision Handle(NoteAtTill c, Till? till) => Decision.Emit(new NotedAtTill(c.Note));

        public static Decision<Slip> Handle(PayAtTill c, Till? till) =>
            Decision.Emit(new NotedAtTill(c.Note)).Return(new Slip(c.Note, Tender.CreditCard));

        public static Decision Handle(PlanCount c, Till till) =>
            Decision.Nothing.Schedule(new CountTill(c.Till, c.Note, Tender.CreditCard), CardHandlers.Renewal, "count");

        public static Decision Handle(CountTill c, Till till) => Decision.Nothing;

        public static Decision Handle(AskAtTill c, Till till) => Decision.Reject("unknown", $"{c.Name} has {c.Note}");
    }
}
