using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

/// <summary>With <c>AddValidation</c>, the annotations of every body are checked, although no <c>MapPost</c> has its type.</summary>
[Integration]
public sealed class ValidationTests
{
    private readonly Limit _limit = new();

    [Theory]
    [InlineData("commands/Refill", """{"jar":"a","amount":-5}""", "$.amount")]
    [InlineData("commands/Refill", """{"jar":"a","amount":1,"scoops":[{"name":"ok"},{"name":"too long"}]}""", "$.scoops[1].name")]
    [InlineData("commands/Refill", """{"jar":"a","amount":1,"spare":{"x":{"name":""}}}""", "$.spare.x.name")]
    [InlineData("commands/Refill", """{"jar":"a","amount":51}""", "$.amount")]
    [InlineData("refills", """{"jar":"a","amount":-5}""", "$.amount")]
    [InlineData("looked-up", """{"name":"too long"}""", "$.name")]
    [InlineData("filled", """{"scoops":[{"name":"too long"}]}""", "$.scoops[0].name")]
    public async Task Invalid_body_sends_no_command(string route, string json, string field)
    {
        await using var gateway = await StartAsync();

        var answer = await gateway.Client.PostAsync($"/daybook/{route}", json);

        Assert.Equal((400, field), (answer.Status, answer.Text("field")));
        Assert.Null((await gateway.Book.ReadAsync<Jar>("a")).State);
    }

    [Theory, InlineData("commands/Refill"), InlineData("refills")]
    public async Task Recorded_outcome_wins_over_a_rule_that_has_changed(string route)
    {
        const string Json = """{"jar":"a","amount":40,"scoops":[{"name":"ok"}]}""";
        await using var gateway = await StartAsync();
        var key = $"{Guid.NewGuid()}";
        Assert.Equal(200, await PostAsync(key, "ann"));

        _limit.Most = 10;

        Assert.Equal((200, 400, 400), (await PostAsync(key, "ann"), await PostAsync(key, "bob"), await PostAsync("new", "ann")));
        Assert.Equal(40, (await gateway.Book.ReadAsync<Jar>("a")).State?.Amount);

        async Task<int> PostAsync(string used, string user) =>
            (await gateway.Client.PostAsync($"/daybook/{route}", Json, used, NamedUser.As(user))).Status;
    }

    [Theory, InlineData(false, "refills"), InlineData(true, "unchecked")]
    public async Task Annotations_have_no_effect_where_validation_is_off(bool validates, string route)
    {
        await using var gateway = await StartAsync(validates);

        Assert.Equal(200, (await gateway.Client.PostAsync($"/daybook/{route}", """{"jar":"a","amount":-5}""")).Status);
    }

    private Task<Gateway> StartAsync(bool validates = true) => Gateway.StartAsync(
        conventions: all =>
        {
            all.MapCommand<Refill, Put>("/refills", (body, _) => new(body.Jar, body.Amount));
            all.MapCommand<Refill, Put>("/unchecked", (body, _) => new(body.Jar, body.Amount)).DisableValidation();
            all.MapCommand<Filled, Put>("/filled", (body, _) => new("a", body.Scoops.Count));
            all.MapCommand<Scoop, Limit, Put>("/looked-up", (_, _, _, limit, _) => Task.FromResult(new Put("a", limit.Most)));
        },
        replace: services => (validates ? services.AddValidation() : services).AddSingleton(_limit),
        book: book => book.AddHandlers(typeof(Handlers)));

    private sealed class Limit
    {
        public int Most { get; set; } = 50;
    }

    private sealed class Scoop
    {
        [Required, StringLength(4)]
        public required string Name { get; init; }
    }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    private sealed class Filled
    {
        public List<Scoop> Scoops { get; } = [];
    }

    private sealed record Refill(string Jar, [Range(1, 100)] int Amount, Scoop[]? Scoops, Dictionary<string, Scoop>? Spare)
        : IValidatableObject
    {
        public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
            Amount > validationContext.GetRequiredService<Limit>().Most ? [new("It is too much.", [nameof(Amount)])] : [];
    }

    private static class Handlers
    {
        public static Decision Handle(Refill command, Jar? jar) => Decision.Emit(new PutIn(command.Amount));
    }
}
