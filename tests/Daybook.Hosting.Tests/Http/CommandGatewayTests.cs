using Daybook.AspNetCore;
using Microsoft.AspNetCore.Http;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Commands over HTTP: every outcome, and every mistake of a sender by its name.</summary>
[Integration]
public sealed class CommandGatewayTests : IAsyncLifetime
{
    private Gateway _gateway = null!;

    public async Task InitializeAsync() => _gateway = await Gateway.StartAsync(options => options.MaxBodyBytes = 1000);

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Fact]
    public async Task Accepted_command_is_answered_with_its_position_and_version()
    {
        await _gateway.PutAsync("a", 1);
        var key = Guid.NewGuid().ToString();
        var answer = await _gateway.PutAsync("a", 2, key);
        Assert.Equal((200, "application/json"), (answer.Status, answer.ContentType));
        Assert.Equal((key, "accepted", "2"), (answer.Text("commandId"), answer.Text("outcome"), answer.Text("version")));
        Assert.Matches("^[0-9]+@[0-9]+$", answer.Text("position"));
        Assert.Equal("\"2\"", answer.Response.Headers.ETag?.ToString());
    }

    [Theory]
    [InlineData("018f3b0e-5a39-7cc1-8e5e-0d7f2c1a9b11")]
    [InlineData("order 4711, line 2")]
    [InlineData("\"order 4711\"")]
    public async Task J5_command_that_is_sent_again_with_its_key_takes_effect_once_and_gets_the_same_answer(string key)
    {
        var answers = new[] { await _gateway.PutAsync("a", 5, key), await _gateway.PutAsync("a", 5, key) };
        Assert.Equal(200, answers[0].Status);
        Assert.Equal(answers[0].Body.ToString(), answers[1].Body.ToString());
        Assert.Equal("5", (await _gateway.ReadAsync("jar/a")).Text("amount"));
    }

    [Fact]
    public async Task Result_of_a_command_is_in_its_answer()
    {
        await _gateway.PutAsync("a", 7);
        foreach (var answer in new[] { await _gateway.SendAsync("Empty", """{"jar":"a"}""", "k"),
            await _gateway.SendAsync("Empty", """{"jar":"a"}""", "k") })
            Assert.Equal("7", answer.Body.GetProperty("result").GetProperty("amount").ToString());
    }

    [Fact]
    public async Task Rejected_command_is_answered_with_the_reason_each_time()
    {
        var first = await _gateway.SendAsync("Take", """{"jar":"a","amount":5}""", "k");
        await _gateway.PutAsync("a", 9);
        foreach (var answer in new[] { first, await _gateway.SendAsync("Take", """{"jar":"a","amount":5}""", "k") })
        {
            Assert.Equal("There are 0 in the jar.", answer.Problem(422));
            Assert.Equal(("rejected", "too-little"), (answer.Text("outcome"), answer.Text("reason")));
        }
    }

    [Fact]
    public async Task Conflict_is_answered_with_the_actual_version()
    {
        Assert.Equal(200, (await _gateway.PutAsync("a", 1, null, ("If-Match", "\"0\""))).Status);
        var refused = await _gateway.PutAsync("a", 1, "k", ("If-Match", "\"0\""));
        Assert.Equal("'jar/a' is at version 1, not at the expected one.", refused.Problem(412));
        Assert.Equal(("conflict", "jar/a", "1"), (refused.Text("outcome"), refused.Text("stream"), refused.Text("version")));
        Assert.Equal("1", (await _gateway.PutAsync("a", 1, "k", ("If-Match", "\"0\""))).Text("version"));
        Assert.Equal(200, (await _gateway.PutAsync("a", 1, null, ("If-Match", "1"))).Status);
    }

    [Fact]
    public async Task Command_for_an_aggregate_that_must_not_exist_is_refused_once_it_does()
    {
        Assert.Equal(200, (await _gateway.PutAsync("a", 1, null, ("If-None-Match", "*"))).Status);
        Assert.Equal("'jar/a' is at version 1, not at the expected one.",
            (await _gateway.PutAsync("a", 1, null, ("If-None-Match", "*"))).Problem(412));
    }

    [Fact]
    public async Task Command_that_creates_an_aggregate_is_answered_with_its_address()
    {
        await using var gateway = await Gateway.StartAsync(options => options.Creates<Put>());
        var answer = await gateway.PutAsync("a/b c", 1);
        Assert.Equal((201, "../aggregates/jar/a/b%20c"), (answer.Status, answer.Response.Headers.Location?.OriginalString));
        var created = new Uri(new Uri(gateway.Client.Http.BaseAddress!, "/daybook/commands/Put"), answer.Response.Headers.Location!);
        Assert.Equal("1", (await gateway.Client.GetAsync(created.AbsolutePath)).Text("amount"));
    }

    [Fact]
    public async Task Key_that_another_command_has_is_refused()
    {
        await _gateway.PutAsync("a", 1, "k");
        var refused = await _gateway.PutAsync("a", 2, "k");
        Assert.NotEmpty(refused.Problem(422));
        Assert.Equal("CommandIdReused", refused.Text("code"));
    }

    [Fact]
    public async Task Retry_of_an_imported_command_is_not_told_to_use_a_new_key()
    {
        var id = new CommandId(Guid.Parse((await _gateway.PutAsync("a", 1, "k")).Text("commandId")!));
        var stored = await _gateway.Book.Streams.ReadAsync(new StreamId("jar/a")).SingleAsync();
        await using var imported = await Gateway.StartAsync();
        await imported.Book.Streams.AppendAsync(stored.Stream, ExpectedVersion.Any, new[] { new EventData(stored.Type, stored.Data) }, id);

        var retry = await imported.PutAsync("a", 1, "k");

        Assert.Contains("may have taken effect: do not resend it with a new key", retry.Problem(422), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "must contain a single value of 1 to 200 characters")]
    [InlineData("00000000-0000-0000-0000-000000000000", "must contain a non-empty GUID")]
    public async Task Malformed_key_is_refused(string key, string detail) =>
        Assert.Contains(detail, (await _gateway.PutAsync("a", 1, key)).Problem(400), StringComparison.Ordinal);

    [Fact]
    public async Task Missing_doubled_or_long_key_is_refused()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/daybook/commands/Put") { Content = new StringContent("{}") };
        Assert.StartsWith("The header 'Idempotency-Key' is required", (await _gateway.Client.SendAsync(request)).Problem(400),
            StringComparison.Ordinal);
        var doubled = new DefaultHttpContext { Request = { Headers = { [CommandHeaders.IdempotencyKey] = new(["k", "l"]) } } };
        Assert.Contains("a single value", Assert.Throws<HttpProblemException>(() => CommandHeaders.IdOf(doubled.Request)).Message,
            StringComparison.Ordinal);
        Assert.Contains("200 characters", (await _gateway.PutAsync("a", 1, new string('k', 201))).Problem(400), StringComparison.Ordinal);
        Assert.Equal(200, (await _gateway.PutAsync("a", 1, new string('k', 200))).Status);
    }

    [Theory]
    [InlineData("""{"jar":"a","amount":"x"}""", "$.amount", "$.amount: the value has the wrong type or format.")]
    [InlineData("""{"jar":"a","amount":1,"note":""}""", "$.note", "$.note: there is no such field.")]
    [InlineData("""{"jar":"a"}""", "$.amount", "The body is missing 'amount'.")]
    [InlineData("{}", "$.jar", "The body is missing 'jar', 'amount'.")]
    [InlineData("""{"jar":null,"amount":1}""", "$.jar", "$.jar: it must not be null.")]
    [InlineData("null", "$", "The body is null.")]
    public async Task J10_malformed_body_is_refused_by_field(string json, string field, string detail)
    {
        var answer = await _gateway.SendAsync("Put", json);
        Assert.Equal((detail, field), (answer.Problem(400), answer.Text("field")));
    }

    [Fact]
    public async Task Value_that_its_type_refuses_is_refused_with_the_reason() => Assert.Equal(
        "The body is not valid: 101 % is no part of a whole.",
        (await _gateway.SendAsync("Pour", """{"jar":"a","part":{"value":101}}""")).Problem(400));

    [Fact]
    public async Task Text_that_is_no_json_or_not_sent_as_json_is_refused()
    {
        Assert.NotEmpty((await _gateway.SendAsync("Put", """{"jar":""")).Problem(400));
        using var request = new HttpRequestMessage(HttpMethod.Post, "/daybook/commands/Put") { Content = new StringContent("{}") };
        request.Headers.Add("Idempotency-Key", "k");
        Assert.Equal("The content type must be application/json; it was 'text/plain; charset=utf-8'.",
            (await _gateway.Client.SendAsync(request)).Problem(415));
    }

    [Fact]
    public async Task Too_large_a_body_is_refused() =>
        Assert.Equal("The body is larger than 1000 bytes.", (await _gateway.SendAsync("Put", new string(' ', 1000) + "{}")).Problem(413));

    [Fact]
    public async Task Malformed_key_of_an_aggregate_and_malformed_version_are_refused()
    {
        Assert.Contains("must not be empty", (await _gateway.PutAsync("", 1)).Problem(400), StringComparison.Ordinal);
        var refused = await _gateway.PutAsync("a", 1, null, ("If-Match", "one"));
        Assert.StartsWith("The header 'If-Match' must contain * or a list", refused.Problem(400), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unknown_command_is_answered_with_the_nearest_name()
    {
        var answer = await _gateway.SendAsync("Tale", "{}");
        Assert.EndsWith("the nearest known name is 'Take'.", answer.Problem(404), StringComparison.Ordinal);
        Assert.Equal("UnknownType", answer.Text("code"));
    }

    [Fact]
    public async Task Command_is_known_by_its_full_name_too() =>
        Assert.Equal(200, (await _gateway.SendAsync(typeof(Put).FullName!, """{"jar":"a","amount":1}""")).Status);

    [Fact]
    public async Task Headers_become_metadata_of_the_events_except_the_tenant()
    {
        await _gateway.PutAsync("a", 1, null, ("X-Correlation-Id", "c"), ("X-Causation-Id", "d"), ("X-Tenant-Id", "t"));
        await foreach (var recorded in _gateway.Book.Streams.ReadAsync(new StreamId("jar/a")))
            Assert.Equal(("c", "d", null), (recorded.Metadata.CorrelationId, recorded.Metadata.CausationId, recorded.Metadata.Tenant));
    }
}
