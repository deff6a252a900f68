using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Hosting.Tests.Tutorial;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using NSwag;
using NSwag.CodeGeneration.CSharp;

namespace Daybook.Hosting.Tests.Http;

/// <summary>The gateway takes and gives what its OpenAPI document says, under the JSON options of the application.</summary>
[Integration]
public sealed class GeneratedClientTests : IAsyncLifetime
{
    private const string Program = """
        var client = new Generated.Client(new System.Net.Http.HttpClient()) { BaseUrl = args[0] };
        var put = await client.PutAsync("put", null, new() { Jar = "north/17", Amount = 3 });
        Console.WriteLine($"{put.Outcome} {put.Version}, {(await client.JarAsync("north/17", null)).Amount} in the jar");
        var shipped = await client.ShipAsync("ship", null, new() { Parcel = "p", Shipping_speed = Generated.Speed.NextDay });
        Console.WriteLine($"{shipped.Result.Shipping_speed}, note '{(await client.ParcelAsync("p", null)).Note}'");

        """;

    private Gateway _gateway = null!;

    public async Task InitializeAsync() => _gateway = await Gateway.StartAsync(
        conventions: all => all.MapOpenApi(),
        replace: services => services.AddOpenApi().ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
            json.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
            json.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
        }),
        book: book => book.AddHandlers(typeof(ParcelHandlers)));

    public async Task DisposeAsync() => await _gateway.DisposeAsync();

    [Fact]
    public async Task Document_and_gateway_agree_on_names_enums_and_required_members()
    {
        var schemas = (await _gateway.Client.GetAsync("/daybook/openapi/v1.json")).Body.GetProperty("components").GetProperty("schemas");
        Assert.Equal(["note", "parcel", "shipping_speed"], Required("Ship"));
        Assert.Equal(["amount"], Required("Fee"));
        Assert.Equal(["command_id", "outcome", "position", "version"], Required("AcceptedCommand"));
        var result = schemas.GetProperty("AcceptedCommandOfWaybill").GetProperty("properties").GetProperty("result");
        Assert.Equal("#/components/schemas/Waybill", result.GetProperty("$ref").GetString());

        var shipped = await _gateway.SendAsync("Ship", """{"parcel":"p","shipping_speed":"NextDay"}""");
        Assert.Equal("NextDay", shipped.Body.GetProperty("result").GetProperty("shipping_speed").GetString());
        Assert.Equal("""{"shipping_speed":"NextDay","note":null}""", (await _gateway.ReadAsync("parcel/p")).Body.ToString());

        var application = _gateway.Services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        Assert.Equal(new Fee(0, "USD"), JsonSerializer.Deserialize<Fee>("""{"currency":"USD"}""", application));

        IEnumerable<string?> Required(string schema) =>
            schemas.GetProperty(schema).GetProperty("required").EnumerateArray().Select(name => name.GetString()).Order();
    }

    [Fact, Soak]
    public async Task Client_that_NSwag_generates_sends_commands_and_reads_results_and_states()
    {
        var document = await OpenApiDocument.FromJsonAsync(await _gateway.Client.Http.GetStringAsync("/daybook/openapi/v1.json"));
        var settings = new CSharpClientGeneratorSettings { CSharpGeneratorSettings = { Namespace = "Generated" } };
        var client = new CSharpClientGenerator(document, settings).GenerateFile();
        using var program = new PageProgram($"#nullable disable\n{Program}{client}");
        var run = await Tool.RunAsync("dotnet", [.. program.CommandLine, $"{_gateway.Client.Http.BaseAddress}"]);
        Assert.Equal("accepted 1, 3 in the jar\nNextDay, note ''\n", run.Succeeded());
    }
}
