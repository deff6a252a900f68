using Daybook.AspNetCore;
using Daybook.Hosting.Tests.Http;
using Daybook.Hosting.Tests.Settling;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Waiting;

[Integration]
public sealed class WaitedRouteTests
{
    [Fact]
    public async Task Response_names_what_is_behind_and_a_route_overrides_its_group()
    {
        var isGone = false;
        await using var app = await Gateway.StartAsync(
            conventions: all =>
            {
                all.WaitForProjections("legs").MapOpenApi();
                all.MapCommand<int, Pass>("/waited", PassOf);
                all.MapCommand<int, Pass>("/at-once", PassOf).WaitForProjections();
            },
            replace: services => services.AddOpenApi(), book: book => Laps.AddTo(book).AddProjection<CountLegs, Legs>());

        Assert.Null(await BehindAsync("waited", "0"));
        Assert.Equal("""["legs"]""", await BehindAsync("waited", "-1", "key"));
        Assert.Null(await BehindAsync("at-once", "0"));
        isGone = true;
        Assert.Equal("""["legs"]""", await BehindAsync("waited", "-1", "key"));
        var schemas = (await app.Client.GetAsync("/daybook/openapi/v1.json")).Body.GetProperty("components").GetProperty("schemas");
        foreach (var name in new[] { "AcceptedCommand", "AcceptedCommandOfContents" })
            Assert.True(schemas.GetProperty(name).GetProperty("properties").TryGetProperty("behind", out _));

        Pass PassOf(int left, CommandId id) => isGone ? throw new InvalidOperationException("gone") : Laps.Across with { Left = left };

        async Task<string?> BehindAsync(string route, string left, string? key = null)
        {
            var answer = await app.Client.PostAsync($"/daybook/{route}", left, key);
            Assert.Equal((200, "accepted"), (answer.Status, answer.Text("outcome")));
            return answer.Text("behind");
        }
    }
}
