using Daybook.AspNetCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Routes that build another command for each attempt of a request.</summary>
[Integration]
public sealed class RepeatedRequestTests
{
    private const string One = """{"amount":1}""", Two = """{"amount":2}""";

    private bool _refuses;

    [Theory, InlineData("generated"), InlineData("looked-up"), InlineData("personal"), InlineData("header")]
    public async Task Repeated_request_gets_the_first_outcome_and_address(string route)
    {
        await using var app = await StartAsync();

        var answers = (await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => PostAsync(app, route, One)))).ToList();
        answers.Add(await PostAsync(app, route, """{ "\u0061mount" : 1 }"""));
        _refuses = true;
        answers.Add(await PostAsync(app, route, One));

        var created = Assert.Single(await app.Book.Streams.StreamsAsync(route == "personal" ? "member" : "jar").ToListAsync());
        Assert.All(answers, answer => Assert.Equal((201, $"/{created.Stream}"), (answer.Status, $"{answer.Response.Headers.Location}")));
        Assert.Single(answers.DistinctBy(answer => answer.Text("position")));
    }

    [Theory, InlineData("generated"), InlineData("looked-up"), InlineData("personal"), InlineData("header")]
    public async Task Other_request_under_a_used_key_never_gets_its_outcome(string route)
    {
        await using var app = await StartAsync();
        Assert.Equal(201, (await PostAsync(app, route, One)).Status);

        Assert.Equal(422, (await PostAsync(app, route, Two)).Status);
        Assert.Equal(422, (await PostAsync(app, $"{route}?other", One)).Status);
        _refuses = true;
        Assert.Equal(404, (await PostAsync(app, route, Two)).Status);
    }

    [Fact]
    public async Task Headers_count_only_for_a_route_that_can_read_them()
    {
        await using var app = await StartAsync();

        foreach (var (route, status) in new[] { ("header", 422), ("generated", 201) })
        {
            Assert.Equal(201, (await app.Client.PostAsync($"/daybook/{route}", One, route, ("X-Shop", "north"))).Status);
            Assert.Equal(status, (await app.Client.PostAsync($"/daybook/{route}", One, route, ("X-Shop", "south"))).Status);
        }
    }

    [Fact]
    public async Task Claims_and_cookies_that_a_route_reads_count_and_other_headers_do_not()
    {
        await using var app = await StartAsync();
        async Task<int> StatusAsync(string user, string cart) => (await app.Client.PostAsync("/daybook/cart", One, "key",
            NamedUser.As(user), ("Cookie", $"cart={cart}"), ("X-Proxy-Trace", $"{Guid.NewGuid()}"))).Status;

        Assert.Equal((200, 200), (await StatusAsync("ann/north", "a"), await StatusAsync("ann/north", "a")));
        Assert.Equal((422, 422), (await StatusAsync("ann/south", "a"), await StatusAsync("ann/north", "b")));
        _refuses = true; // before it reads either
        Assert.Equal(200, await StatusAsync("ann/north", "a"));
    }

    [Theory, InlineData(0, "accepted"), InlineData(-1, "rejected")]
    public async Task Request_with_marks_is_recognized_although_no_event_is_encrypted(int amount, string outcome)
    {
        await using var app = await StartAsync();

        for (var attempt = 0; attempt < 3; attempt++)
            Assert.Equal(outcome, (await PostAsync(app, "personal", $$"""{"amount":{{amount}}}""")).Text("outcome"));
    }

    [Fact]
    public async Task Body_that_a_constructor_rejects_does_not_get_the_outcome_of_another()
    {
        await using var app = await StartAsync();
        await app.Book.SendAsync(new Put("a", 100), CommandId.From("fill", "a"));

        Assert.Equal(200, (await app.SendAsync("Pour", """{"jar":"a","part":{"value":10}}""", "key")).Status);
        Assert.Equal(400, (await app.SendAsync("Pour", """{"jar":"a","part":{"value":200}}""", "key")).Status);
    }

    [Fact]
    public async Task Forgetting_erases_the_receipt_and_the_key_stays_used()
    {
        await using var app = await StartAsync();
        await PostAsync(app, "personal", One);
        var member = Assert.Single(await app.Book.Streams.StreamsAsync("member").ToListAsync());

        await app.Services.GetRequiredService<IPersonalData>().ForgetAsync(member.Stream);

        Assert.Contains("do not resend it", (await PostAsync(app, "personal", One)).Problem(422), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Redaction_erases_the_address_and_the_retry_keeps_its_outcome()
    {
        await using var app = await StartAsync();
        await PostAsync(app, "generated", One);
        var jar = Assert.Single(await app.Book.Streams.StreamsAsync("jar").ToListAsync());

        await app.Services.GetRequiredService<IBookHost>().Local!.Admin.RedactAsync(new(jar.Stream, [1], [new("amount")], "A mistake"));

        var retry = await PostAsync(app, "generated", One);
        Assert.Equal(201, retry.Status);
        Assert.Null(retry.Response.Headers.Location);
    }

    [Fact]
    public async Task Stored_hash_of_a_request_never_changes()
    {
        var context = new Microsoft.AspNetCore.Http.DefaultHttpContext();
        (context.Request.Path, context.Request.Body) = ("/orders", new MemoryStream("""{"a":[1,"b",null],"c":{"d":true}}"""u8.ToArray()));
        context.Request.Headers["X-Shop"] = "north";
        using var body = await BufferedBody.ReadAsync(context);

        Assert.Equal(
            "2e7d421d 8295edea", $"{RequestHashes.Of(context, body):x8} {RequestHashes.OfContext(context, ["X-Shop"]):x8}");
    }

    private static Task<Answer> PostAsync(Gateway app, string route, string body) => app.Client.PostAsync($"/daybook/{route}", body, "key");

    private string NewKey() => _refuses ? throw HttpProblemException.NotFound("Sold out.") : $"{Guid.NewGuid()}";

    private Task<Gateway> StartAsync() => Gateway.StartAsync(
        conventions: all =>
        {
            all.MapCommand<Contents, Put>("/generated", (body, _) => new Put(NewKey(), body.Amount), put => $"/jar/{put.Jar}");
            all.MapCommand<Contents, IServiceProvider, Put>(
                "/looked-up", (body, _, _, _, _) => Task.FromResult(new Put(NewKey(), body.Amount)), put => $"/jar/{put.Jar}");
            all.MapCommand<Contents, Put>("/header",
                (body, _, request) => new Put(request.HttpContext.Request.Headers["X-Shop"] + NewKey(), body.Amount),
                put => $"/jar/{put.Jar}");
            all.MapCommand<Contents, Put>(
                "/cart", (body, _, request) => new Put(NewKey() + request.HttpContext.Request.Cookies["cart"], body.Amount));
            all.MapCommand<Contents, Join>("/personal",
                (body, _) => new Join(NewKey(), body.Amount == 0 ? null : $"Ann {body.Amount}"), join => $"/member/{join.Member}");
        },
        book: book => book.AddHandlers(typeof(Members)).Configure(options => options.Partitions = 8));

    public sealed record Join(string Member, [property: PersonalData] string? Name);

    [EventType("member.joined")]
    public sealed record Joined([property: PersonalData] string? Name);

    [Aggregate("member")]
    public sealed record Member
    {
        public static Member Create(Joined e) => new();
    }

    public static class Members
    {
        public static Decision Handle(Join command, Member? member) =>
            command.Name == "Ann -1" ? Decision.Reject("banned") : Decision.Emit(new Joined(command.Name));
    }
}
