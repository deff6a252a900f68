using Daybook.AspNetCore;
using Daybook.Projections;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Errors of the book over HTTP, each with its status.</summary>
[Integration]
public sealed class GatewayErrorTests
{
    // Those of docs/reference/http.md; all others are 503.
    private static readonly Dictionary<ErrorCode, int> s_statuses = new()
    {
        [ErrorCode.InvalidArgument] = 400, [ErrorCode.UnknownType] = 404, [ErrorCode.Truncated] = 410, [ErrorCode.TooLarge] = 413,
        [ErrorCode.CommandIdReused] = 422, [ErrorCode.Overloaded] = 429, [ErrorCode.HandlerFailed] = 500, [ErrorCode.Corrupted] = 500,
        [ErrorCode.TenantSuspended] = 403, [ErrorCode.TenantDeleted] = 410,
    };

    [Fact]
    public async Task Each_error_is_a_problem_with_its_code_and_shows_nothing_of_the_inside()
    {
        DaybookException? error = null;
        await using var gateway = await Gateway.WithAnswerAsync(_ => throw error!);
        var logged = 0;
        foreach (var code in Enum.GetValues<ErrorCode>())
        {
            error = new DaybookException(code, "the message");
            var status = s_statuses.GetValueOrDefault(code, 503);
            var answer = await gateway.PutAsync("a", 1);
            Assert.Equal((code, status < 500), (code, answer.Problem(status) == "the message"));
            Assert.Equal((code.ToString(), error.IsTransient), (answer.Text("code"), answer.Response.Headers.RetryAfter is not null));
            logged += status >= 500 && !error.IsTransient ? 1 : 0;
            Assert.Equal((code, logged),
                (code, gateway.Log.Lines.Count(line => line.Contains("/daybook/commands/Put failed", StringComparison.Ordinal))));
        }
    }

    [Fact]
    public async Task Error_shows_its_cause_in_development()
    {
        var error = new DaybookException(ErrorCode.NotOwner, "the message");
        await using var gateway = await Gateway.WithAnswerAsync(_ => throw error, "Development");
        Assert.Equal("the message", (await gateway.PutAsync("a", 1)).Problem(503));
        error = new DaybookException(ErrorCode.InvalidArgument, "It names 'jar/a' twice.");
        Assert.Equal(error.Message, (await gateway.PutAsync("a", 1)).Problem(400));
    }

    [Fact]
    public async Task Write_of_unknown_outcome_is_not_called_a_failure()
    {
        await using var gateway = await Gateway.WithAnswerAsync(_ => throw new InDoubtException(ErrorCode.StoreFailed, "the message"));
        var answer = await gateway.PutAsync("a", 1);
        Assert.Equal("It is not known yet whether the request took effect.", answer.Problem(504));
        Assert.NotNull(answer.Response.Headers.RetryAfter);
    }

    [Fact]
    public async Task Endpoint_that_an_application_adds_to_the_group_answers_as_the_others_do()
    {
        await using var gateway = await Gateway.StartAsync(
            conventions: group => group.MapCommand<Put, Put>("/puts", (put, _) => put, put => $"/jars/{put.Jar}"));
        var answer = await gateway.Client.PostAsync("/daybook/puts", """{"jar":"a","amount":1}""");
        Assert.Equal((201, "/jars/a", "1"), (answer.Status, answer.Response.Headers.Location?.OriginalString, answer.Text("version")));
        var refused = await gateway.Client.PostAsync("/daybook/puts", """{"jar":"a","amount":1}""", key: "");
        Assert.StartsWith("The header 'Idempotency-Key'", refused.Problem(400), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Outcomes_and_the_status_of_projections_are_answers_as_they_are()
    {
        await using var gateway = await Gateway.StartAsync(conventions: group =>
        {
            group.MapGet("/projections", (IProjections projections) => projections.Status);
            group.MapGet("/outcomes/{id:guid}", (Guid id, IDaybook book) => book.OutcomeOfAsync(new CommandId(id)));
        });
        var accepted = await gateway.PutAsync("a", 1);
        var asked = await gateway.Client.GetAsync($"/daybook/outcomes/{accepted.Text("commandId")}");
        foreach (var field in new[] { "outcome", "position", "version", "commandId" })
            Assert.Equal(accepted.Text(field), asked.Text(field));
        Assert.Equal("[]", (await gateway.Client.GetAsync("/daybook/projections")).Body.ToString());
    }

    [Fact]
    public async Task J7_handler_that_throws_fails_its_command_without_telling_the_client_why()
    {
        await using var gateway = await Gateway.StartAsync();
        var answer = await gateway.SendAsync("Break", """{"jar":"a"}""");
        Assert.DoesNotContain("secret", answer.Problem(500), StringComparison.Ordinal);
        Assert.Equal("HandlerFailed", answer.Text("code"));
        Assert.Equal(200, (await gateway.PutAsync("a", 1)).Status);
    }

    [Fact]
    public async Task T6_command_in_doubt_is_no_success_and_is_sent_again_with_the_same_key()
    {
        var attempts = 0;
        await using var gateway = await Gateway.WithAnswerAsync(
            id => attempts++ == 0 ? new Outcome.InDoubt(id, "the cause") : new Outcome.Accepted(id, new Position(new(1), new(2)), new(3)));
        var answer = await gateway.PutAsync("a", 1, "k");
        Assert.Contains("Retry with the same 'Idempotency-Key'", answer.Problem(504), StringComparison.Ordinal);
        Assert.Equal(("in-doubt", TimeSpan.FromSeconds(1)), (answer.Text("outcome"), answer.Response.Headers.RetryAfter?.Delta));
        var retried = await gateway.PutAsync("a", 1, "k");
        Assert.Equal((200, answer.Text("commandId"), "1@2"), (retried.Status, retried.Text("commandId"), retried.Text("position")));
    }

    [Fact]
    public async Task Conflict_of_a_command_without_an_expected_version_is_no_failed_precondition()
    {
        await using var gateway = await Gateway.WithAnswerAsync(id => new Outcome.Conflict(id, new StreamId("jar/a"), new(3)));
        Assert.Equal("'jar/a' is at version 3, not at the expected one.", (await gateway.PutAsync("a", 1)).Problem(409));
        Assert.NotEmpty((await gateway.PutAsync("a", 1, null, ("If-Match", "\"2\""))).Problem(412));
    }
}
