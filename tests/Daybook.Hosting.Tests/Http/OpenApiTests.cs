using System.Text.Json;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class OpenApiTests
{
    [Fact]
    public async Task Gateway_is_described_with_its_bodies_headers_and_answers()
    {
        var paths = (await DocumentAsync()).GetProperty("paths");
        var put = paths.GetProperty("/daybook/commands/Put").GetProperty("post");
        Assert.Equal("#/components/schemas/Put", Schema(put.GetProperty("requestBody")));
        Assert.Equal(["Idempotency-Key", "If-Match"],
            put.GetProperty("parameters").EnumerateArray().Select(header => header.GetProperty("name").GetString()));
        Assert.Equal("#/components/schemas/AcceptedCommand", Schema(put.GetProperty("responses").GetProperty("201")));
        Assert.Equal("#/components/schemas/Jar",
            Schema(paths.GetProperty("/daybook/aggregates/jar/{key}").GetProperty("get").GetProperty("responses").GetProperty("200")));
        Assert.Equal(["Break", "Empty", "Pour", "Put", "SlowPut", "Take"], // each once, though it has a full name too
            paths.EnumerateObject().Select(path => path.Name.Split('/')).Where(path => path[2] == "commands").Select(path => path[3])
                .Order());
    }

    private static string? Schema(JsonElement described) =>
        described.GetProperty("content").GetProperty("application/json").GetProperty("schema").GetProperty("$ref").GetString();

    private static async Task<JsonElement> DocumentAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)).AddHandlers(typeof(GatewayHandlers)));
        builder.Services.AddOpenApi();
        await using var app = builder.Build();
        app.MapOpenApi();
        app.MapDaybook(configure: options => options.Creates<Put>());
        await app.StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        return (await client.GetAsync("/openapi/v1.json")).Body;
    }
}
