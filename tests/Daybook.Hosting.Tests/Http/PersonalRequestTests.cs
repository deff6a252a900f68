using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class PersonalRequestTests
{
    [Fact]
    public async Task Stored_hash_depends_on_the_user_but_not_on_the_body_or_address()
    {
        await using var app = await Gateway.StartAsync(
            conventions: all => all.MapCommand<Contents, IServiceProvider, Engrave>("/engrave/{name}",
                (body, _, request, _, _) => Task.FromResult(new Engrave("a", $"{request.Route("name")} {body.Amount}"))),
            book: book => book.AddHandlers(typeof(Engraving)));
        var key = Guid.NewGuid().ToString();

        Assert.Equal("1", (await PostAsync("smith", 1980, "ann")).Text("version"));
        Assert.Equal("1", (await PostAsync("jones?town=york", 1990, "ann")).Text("version"));
        Assert.Equal(422, (await PostAsync("smith", 1980, "bob")).Status);

        Task<Answer> PostAsync(string name, int born, string user) =>
            app.Client.PostAsync($"/daybook/engrave/{name}", $$"""{"amount":{{born}}}""", key, NamedUser.As(user));
    }

    [Theory]
    [InlineData(typeof(EngraveAll), true), InlineData(typeof(Engrave[]), true), InlineData(typeof(object), true)]
    [InlineData(typeof(Pour), false), InlineData(typeof(IReadOnlyList<Put>), false)]
    public void Marks_are_found_at_any_depth(Type type, bool isPersonal) =>
        Assert.Equal(isPersonal, CommandGateway.MayHoldPersonalData(type));

    public sealed record Engrave(string Jar, [property: PersonalData] string? Name);

    public sealed record EngraveAll(IReadOnlyList<Engrave> Jars);

    public static class Engraving
    {
        public static Decision Handle(Engrave command, Jar? jar) => Decision.Emit(new PutIn(1));
    }
}
