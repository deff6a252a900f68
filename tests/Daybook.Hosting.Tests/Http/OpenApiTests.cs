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

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, " asOf timeZone")]
    public async Task Reads_list_the_parameters_for_a_time_only_on_request(bool describes, string added)
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.DescribeAsOf = describes,
            all =>
            {
                all.MapOpenApi();
                all.MapReadTogether();
            },
            services => services.AddOpenApi());
        var paths = (await gateway.Client.GetAsync("/daybook/openapi/v1.json")).Body.GetProperty("paths");

        Assert.Equal($"version{added}", QueryOf("/daybook/aggregates/jar/{key}"));
        Assert.Equal($"id{added}", QueryOf("/daybook/aggregates"));

        string QueryOf(string path) => string.Join(' ',
            from parameter in paths.GetProperty(path).GetProperty("get").GetProperty("parameters").EnumerateArray()
            where parameter.GetProperty("in").GetString() == "query"
            select parameter.GetProperty("name").GetString());
    }

    [Fact]
    public async Task Types_of_one_name_have_their_own_schemas()
    {
        await using var gateway = await Gateway.StartAsync(conventions: all => all.MapOpenApi("/openapi/{documentName}.json"),
            replace: services => services.AddOpenApi().AddOpenApi("Second"), book: book => book.AddHandlers(typeof(Namesakes)));
        foreach (var name in new[] { "v1", "second", "v1" })
        {
            var document = (await gateway.Client.GetAsync($"/daybook/openapi/{name}.json")).Body;
            var posts = document.GetProperty("paths").EnumerateObject()
                .Where(path => path.Name.EndsWith("Command", StringComparison.Ordinal)).Select(path => path.Value.GetProperty("post"));
            Assert.Equal(["jar,label label", "jar,reason code"], posts.Select(post =>
            {
                var answer = Resolve(Schema(post.GetProperty("responses").GetProperty("200")));
                var result = Resolve(answer.GetProperty("result").GetProperty("$ref").GetString());
                return $"{Names(Resolve(Schema(post.GetProperty("requestBody"))))} {Names(result)}";
            }).Order());

            JsonElement Resolve(string? reference) =>
                document.GetProperty("components").GetProperty("schemas").GetProperty(reference!.Split('/')[^1]).GetProperty("properties");
        }

        static string Names(JsonElement properties) => string.Join(',', properties.EnumerateObject().Select(member => member.Name));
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
        app.MapDaybook(configure: options => options.ExposeAll().Creates<Put>()).AllowAnonymous();
        await app.StartAsync();
        using var client = new ApiClient(new Uri(app.Urls.Single()));
        return (await client.GetAsync("/openapi/v1.json")).Body;
    }

    private static class Relabel
    {
        public sealed record Command(string Jar, string Label);

        public sealed record Result(string Label);
    }

    private static class Discard
    {
        public sealed record Command(string Jar, int Reason);

        public sealed record Result(int Code);
    }

    private static class Namesakes
    {
        public static Decision<Relabel.Result> Handle(Relabel.Command c, Jar jar) => Decision.Nothing.Return(new Relabel.Result(c.Label));

        public static Decision<Discard.Result> Handle(Discard.Command c, Jar jar) => Decision.Nothing.Return(new Discard.Result(c.Reason));
    }
}
