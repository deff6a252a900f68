using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class PersonalRequestTests
{
    private readonly string _key = Guid.NewGuid().ToString();
    private int? _price = 10;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Reused_key_is_rejected_although_the_stored_hash_has_no_personal_data(bool isDeclared)
    {
        await using var app = await StartAsync(isDeclared);

        Assert.Equal("1", (await PostAsync(app, "smith", 1)).Text("version"));
        Assert.Equal("1", (await PostAsync(app, "jones?town=york", 1)).Text("version"));
        Assert.Equal(422, (await PostAsync(app, "smith", 2)).Status);
        _price = null;
        Assert.Equal(404, (await PostAsync(app, "smith", 2)).Status);
    }

    [Fact]
    public async Task Declared_parts_identify_a_retry_after_the_price_has_changed_or_gone()
    {
        await using var app = await StartAsync(isDeclared: true);

        foreach (var price in new int?[] { 10, 11, null })
        {
            _price = price;
            Assert.Equal("1", (await PostAsync(app, "smith", 1)).Text("version"));
        }
        _price = 10;
        Assert.Equal(422, (await PostAsync(app, "smith", 1, "bob")).Status);
    }

    [Theory]
    [InlineData(typeof(EngraveAll), true), InlineData(typeof(Engrave[]), true), InlineData(typeof(object), true)]
    [InlineData(typeof(Pour), false), InlineData(typeof(IReadOnlyList<Put>), false)]
    public void Marks_are_found_at_any_depth(Type type, bool isPersonal) =>
        Assert.Equal(isPersonal, CommandGateway.MayHoldPersonalData(type));

    private Task<Answer> PostAsync(Gateway app, string name, int count, string user = "ann") =>
        app.Client.PostAsync($"/daybook/engrave/{name}", $$"""{"amount":{{count}}}""", _key, NamedUser.As(user));

    private Task<Gateway> StartAsync(bool isDeclared) => Gateway.StartAsync(
        conventions: all =>
        {
            var route = all.MapCommand<Contents, IServiceProvider, Engrave>("/engrave/{name}", (body, _, request, _, _) => Task.FromResult(
                new Engrave("a", request.Route("name"), body.Amount * (_price ?? throw HttpProblemException.NotFound("Not sold.")))));
            if (isDeclared)
                route.RecognizeRetriesBy<Contents>((body, _) => $"{body.Amount}");
        },
        book: book => book.AddHandlers(typeof(Engraving)));

    public sealed record Engrave(string Jar, [property: PersonalData] string? Name, int Price);

    public sealed record EngraveAll(IReadOnlyList<Engrave> Jars);

    public static class Engraving
    {
        public static Decision Handle(Engrave command, Jar? jar) => Decision.Emit(new PutIn(1));
    }
}
