using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

public sealed class RefusedRedactionTests
{
    private static readonly Dictionary<string, RedactionRequest> s_wrong = new()
    {
        ["no event with version 1"] = Request with { Stream = new("payer/nobody") },
        ["no event with version 99"] = Request with { Versions = [1, 99] },
        ["Specify the version"] = Request with { Versions = [0] },
        ["Specify the name of each field"] = Request with { Fields = [] },
        ["Specify a reason"] = Request with { Reason = " " },
        ["no value at 'cart'. Its fields are: payer, merchant, card, amount."] = Request with { Fields = [new("card"), new("cart")] },
        ["belongs to Daybook"] = Request with { Versions = [2] },
        ["must not contain a value that is redacted"] = Request with { Reason = $"Remove {Card}" },
        ["must be a JSON value"] = Request with { Fields = [new("amount", "many")] },
        ["could not be read after the redaction"] = Request with { Fields = [new("amount", "null")] },
        ["is not JSON"] = Request with { Stream = new("raw/1") },
        ["would change the [Unique] value Name"] = Request with { Stream = new("handle/1"), Fields = [new("name")] },
        ["forget their subject"] = Request with { Stream = new("secret/1"), Fields = [new("email")] },
    };

    [Fact]
    public async Task Wrong_request_changes_nothing_and_names_the_cause()
    {
        await using var cards = await OpenAsync();
        await cards.SpreadAsync();
        EventData[] binary = [new("raw", new byte[] { 1 })];
        await cards.Book.Streams.AppendAsync(new("raw/1"), ExpectedVersion.Any, binary, Books.NewId());
        await cards.Book.Send(new TakeHandle("1", "ann-the-first"));
        await cards.Book.Send(new KeepSecret("1", "ann@example.org", Card));

        foreach (var (cause, request) in s_wrong)
        {
            var refused = await Assert.ThrowsAsync<DaybookException>(async () => await cards.Book.Admin.RedactAsync(request));

            Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
            Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
            Assert.DoesNotContain(Card, refused.Message, StringComparison.Ordinal);
        }
        Assert.Empty(await cards.Coordinator.ListAsync("removals"));
        Assert.Empty(await cards.NoticesAsync());
    }

    [Fact]
    public async Task Earlier_unique_value_is_redacted_and_no_claim_keeps_it()
    {
        await using var cards = await OpenAsync();
        await cards.Book.Send(new TakeHandle("1", "ann-the-first"));
        await cards.Book.Send(new TakeHandle("1", "ann"));

        var report = await cards.Book.Admin.RedactAsync(Request with { Stream = new("handle/1"), Fields = [new("name")] });

        Assert.Empty(report.Remains);
        Assert.Equal("""{"name":"[redacted]"}""", await cards.BodyAsync("handle/1"));
        Assert.IsType<Outcome.Rejected>(await cards.Book.Send(new TakeHandle("2", "ann")));
    }

    [Fact]
    public async Task Plain_field_next_to_personal_data_is_redacted_and_the_rest_stays_encrypted()
    {
        await using var cards = await OpenAsync();
        await cards.Book.Send(new KeepSecret("1", "ann@example.org", Card));

        await cards.Book.Admin.RedactAsync(Request with { Stream = new("secret/1") });

        Assert.Equal(new Secret("ann@example.org", "[redacted]"), (await cards.Book.ReadAsync<Secret>("1")).State);
        Assert.Empty(await cards.SearchAsync());
        Assert.Empty(await cards.SearchAsync("ann@example.org"));
    }

    private static Task<CardBook> OpenAsync() => new CardBook { Configure = book => book.AddHandlers(typeof(Handlers)) }.OpenAsync();

    [EventType("redactions.handle-taken")]
    public sealed record HandleTaken(string Name);

    [EventType("redactions.secret-kept")]
    public sealed record SecretKept([PersonalData] string? Email, string Card);

    public sealed record TakeHandle(string Handle, string Name);

    public sealed record KeepSecret(string Secret, string Email, string Card);

    public sealed record Handle([Unique("taken")] string Name)
    {
        public static Handle Create(HandleTaken e) => new(e.Name);

        public Handle Apply(HandleTaken e) => this with { Name = e.Name };
    }

    public sealed record Secret(string? Email, string Card)
    {
        public static Secret Create(SecretKept e) => new(e.Email, e.Card);
    }

    public static class Handlers
    {
        public static Decision Handle(TakeHandle c, Handle? handle) => Decision.Emit(new HandleTaken(c.Name));

        public static Decision Handle(KeepSecret c, Secret? secret) => Decision.Emit(new SecretKept(c.Email, c.Card));
    }
}
