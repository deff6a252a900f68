using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests;

[Slow]
public sealed class PersonalDataTests
{
    [Fact]
    public async Task Host_injects_what_forgets_a_person()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(VisitorHandlers)));
        using var host = builder.Build();
        await host.StartAsync();
        var (book, personal) = (host.Services.GetRequiredService<IDaybook>(), host.Services.GetRequiredService<IPersonalData>());
        await book.SendAsync(new SignIn("17", "Ann"), new CommandId(Guid.NewGuid()));
        var ann = StreamId.For("visitor", "17");
        Assert.Equal(PersonalDataState.Encrypted, (await personal.EventsOfAsync(ann).SingleAsync()).State);

        await personal.ForgetAsync(ann);
        Assert.Equal(PersonalDataState.Erased, (await personal.EventsOfAsync(ann).SingleAsync()).State);
        Assert.Equal(new Visitor(null), (await book.ReadAsync<Visitor>("17")).State);
        await host.StopAsync();
    }
}

public sealed record SignIn(string Visitor, [PersonalData] string Name);

[EventType("visitors.signed-in.v1")]
public sealed record SignedIn([PersonalData] string? Name);

public sealed record Visitor(string? Name)
{
    public static Visitor Create(SignedIn e) => new(e.Name);
}

public static class VisitorHandlers
{
    public static Decision Handle(SignIn c, Visitor? visitor) => Decision.Emit(new SignedIn(c.Name));
}
