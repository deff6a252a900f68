using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

/// <summary>Endpoints that create their commands from the user and the route.</summary>
[Integration]
public sealed class CommandContextTests(LockerGateway lockers) : IClassFixture<LockerGateway>
{
    private Gateway Gateway => lockers.Gateway;

    [Fact]
    public async Task Command_gets_the_user_and_the_route_values_and_not_those_of_the_query()
    {
        var rented = await lockers.RentAsync("ann", "a?name=b&userId=bob", "first", "rent");
        Assert.Equal((201, "/rented"), (rented.Status, rented.Response.Headers.Location?.OriginalString));
        Assert.Equal(rented.Text("position"), (await lockers.RentAsync("ann", "a", "first", "rent")).Text("position"));
        using var bodiless = new HttpRequestMessage(HttpMethod.Post, "/daybook/lockers/a/unlock/1")
        {
            Headers = { { "Idempotency-Key", "unlock" }, { "X-User", "ann" } },
        };
        Assert.Equal("""{"digits":"for internal/ann/a"}""", (await Gateway.Client.SendAsync(bodiless)).Text("result"));
    }

    [Fact]
    public async Task Body_cannot_replace_the_user_or_a_route_value()
    {
        Assert.Equal("$.name: there is no such field.",
            (await lockers.PostAsync("ann", "lockers/c", """{"label":"c","name":"d"}""")).Problem(400));
        Assert.Equal(200, (await lockers.PostAsync("ann", "puts", """{"jar":"bob","amount":1}""", null, ("X-Tenant-Id", "north"))).Status);
        Assert.Equal(1, (await Gateway.Book.ReadAsync<Jar>("north/ann")).Version.Value);
        Assert.Equal("not-found", (await lockers.PostAsync("eve", "lockers/c/unlock/1", """{"attempt":"x"}""")).Text("reason"));
    }

    [Theory]
    [InlineData(nameof(Rent))]
    [InlineData("Daybook.Hosting.Tests.Http.Rent")]
    public async Task Gateway_does_not_take_such_a_command_as_a_body(string name) => Assert.StartsWith("No command is served",
        (await Gateway.SendAsync(name, """{"locker":"internal/bob/a","label":"x"}""")).Problem(404), StringComparison.Ordinal);

    [Fact]
    public async Task Gateway_takes_such_a_command_if_it_is_exposed_by_name()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.Expose<Put>(), all => all.MapCommand("/puts", (_, request) => new Put(request.UserId, 1)));
        Assert.Equal(200, (await gateway.PutAsync("a", 1)).Status);
    }

    [Fact]
    public async Task Anonymous_user_and_bad_route_values_are_errors_that_name_the_cause()
    {
        Assert.Contains("authenticated user", (await lockers.RentAsync("", "a", "x")).Problem(401), StringComparison.Ordinal);
        var bad = await lockers.PostAsync("ann", "lockers/a/unlock/one");
        Assert.Equal(("'attempt' in the path must be a valid Int32; it was 'one'.", "attempt"), (bad.Problem(400), bad.Text("field")));
        Assert.Equal(500, (await lockers.PostAsync("ann", "misspelled")).Status);
        Assert.Contains(Gateway.Log.Lines, line => line.Contains("Add {name} to its pattern", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Document_has_the_route_values_and_only_the_bodies_and_commands_that_are_taken()
    {
        var paths = (await Gateway.Client.GetAsync("/daybook/openapi/v1.json")).Body.GetProperty("paths");
        var unlock = paths.GetProperty("/daybook/lockers/{name}/unlock/{attempt}").GetProperty("post");
        Assert.Equal(["header Idempotency-Key", "header If-Match", "path name", "path attempt"],
            unlock.GetProperty("parameters").EnumerateArray().Select(each => $"{each.GetProperty("in")} {each.GetProperty("name")}"));
        Assert.False(unlock.TryGetProperty("requestBody", out _));
        Assert.True(paths.GetProperty("/daybook/lockers/{name}").GetProperty("post").TryGetProperty("requestBody", out _));
        Assert.False(paths.TryGetProperty("/daybook/commands/Rent", out _));
        Assert.True(paths.TryGetProperty("/daybook/commands/SignIn", out _));
    }
}
