using Daybook.AspNetCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Responses show no key that the application made, and nothing of another user's command.</summary>
[Integration]
public sealed class DisclosureTests(LockerGateway lockers) : IClassFixture<LockerGateway>
{
    private Gateway Gateway => lockers.Gateway;

    [Fact]
    public async Task Duplicate_of_a_unique_value_is_rejected_without_the_value_also_in_a_retry()
    {
        Assert.Equal(201, (await lockers.RentAsync("ann", "unique", "o'. x")).Status);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var answer = await lockers.RentAsync("bob", "unique", "o'. x", "duplicate");
            Assert.Equal(("Another 'locker' has this Label.", "label-taken"), (Detail(answer, 422), answer.Text("reason")));
        }
    }

    [Theory]
    [InlineData("none/unlock/1", 422, "There is no such locker.")]
    [InlineData("none/own", 422, "There is no such locker.")]
    [InlineData("a' internal/swap", 400, "The command names 'locker/…' twice; the aggregates of a transaction must differ.")]
    [InlineData("a/jam", 500, "The request failed. See the server log for details.")]
    public async Task Rejections_and_errors_leave_out_the_key(string path, int status, string detail) =>
        Assert.Equal(detail, Detail(await lockers.PostAsync("ann", $"lockers/{path}"), status));

    [Fact]
    public async Task Key_that_is_too_long_is_not_quoted() => Assert.Contains("'locker/…' has 220 characters",
        Detail(await lockers.RentAsync("ann", new string('x', 200), "long"), 400), StringComparison.Ordinal);

    [Theory]
    [InlineData("stale/unlock/1")]
    [InlineData("stale/own")]
    public async Task Conflict_has_the_version_and_no_stream(string path)
    {
        var answer = await lockers.PostAsync("ann", $"lockers/{path}", "", null, ("If-Match", "\"7\""));
        Assert.Equal(("The aggregate is at version 0, not at the expected one.", "0"), (Detail(answer, 412), answer.Text("version")));
    }

    [Fact]
    public async Task Read_leaves_out_a_key_that_the_client_did_not_send()
    {
        await lockers.RentAsync("ann", "read", "read");
        Assert.Equal("There is no such locker.", Detail(await Gateway.Client.GetAsync("/daybook/lockers/none"), 404));
        Assert.NotEmpty(Detail(await Gateway.Client.GetAsync("/daybook/lockers/read", ("If-Match", "\"7\"")), 412));
        Assert.NotEmpty(Detail(await Gateway.Client.GetAsync("/daybook/lockers/read?version=7"), 400));
    }

    [Fact]
    public async Task Forgotten_person_is_not_named()
    {
        await lockers.PostAsync("ann", "visits", """{"label":"Ann"}""");
        await Gateway.Services.GetRequiredService<IPersonalData>().ForgetAsync(StreamId.For("visitor", "internal"));
        Assert.StartsWith("The person was forgotten", Detail(await lockers.PostAsync("ann", "visits", """{"label":"Ann"}"""), 422),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 200)]
    [InlineData(2, 422)]
    public async Task Id_of_another_users_command_shows_nothing_of_that_command(int attempt, int status)
    {
        await lockers.RentAsync("ann", "shared", "shared", "rent");
        var first = await lockers.PostAsync("ann", $"lockers/shared/unlock/{attempt}", "", $"attempt {attempt}");
        var retry = await lockers.PostAsync("ann", $"lockers/shared/unlock/{attempt}", "", $"attempt {attempt}");
        Assert.Contains("internal/ann/shared", $"{first.Body}", StringComparison.Ordinal); // the application's own words
        Assert.Equal((first.Text("result"), first.Detail), (retry.Text("result"), retry.Detail));
        var uncreatable = await lockers.PostAsync("bob", "lockers/shared/unlock/bad", "", first.Text("commandId"));
        Assert.Equal((status, 400), (first.Status, uncreatable.Status));
        Assert.DoesNotContain("internal", $"{uncreatable.Body}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reused_id_does_not_name_the_command_that_has_it()
    {
        var key = $"{Guid.NewGuid()}";
        await lockers.RentAsync("ann", "reused", "reused", key);
        var answer = await lockers.PostAsync("ann", "lockers/reused/unlock/1", "", key);
        Assert.Equal("This 'Idempotency-Key' was already used for a different request. Use a new key; nothing was written.",
            Detail(answer, 422));
        Assert.Equal("CommandIdReused", answer.Text("code"));
    }

    [Fact]
    public async Task Command_that_the_client_sent_whole_is_rejected_with_its_key() =>
        Assert.Equal("'jar/none' does not exist.", (await Gateway.SendAsync("Empty", """{"jar":"none"}""")).Problem(422));

    [Theory]
    [InlineData(ErrorCode.Truncated, "The events of stream 'jar/a' have expired.", "Events that this request needs have been deleted.")]
    [InlineData(ErrorCode.InvalidArgument, "'Put.Jar' fails: The key 'a' of type 'T' is bad.", "'Put.Jar' fails: The key '…' is bad.")]
    public void Other_messages_lose_their_keys(ErrorCode code, string message, string shown) =>
        Assert.Equal(shown, ClientText.Of(new DaybookException(code, message)));

    private static string Detail(Answer answer, int status)
    {
        Assert.DoesNotContain("internal", $"{answer.Body}", StringComparison.Ordinal);
        return answer.Problem(status);
    }
}
