using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class ExposureTests(SharedGateway shared) : IClassFixture<SharedGateway>
{
    [Fact]
    public async Task Gateway_that_serves_everything_leaves_out_internal_commands()
    {
        foreach (var name in new[] { nameof(Expire), typeof(Expire).FullName! })
            Assert.Equal(404, (await shared.Gateway.SendAsync(name, """{"parcel":"a"}""")).Status);
    }

    [Theory]
    [InlineData(nameof(Expire))]
    [InlineData("Expirf")]
    public async Task Internal_command_gets_the_same_answer_as_an_unknown_one(string name) => Assert.Equal(
        $"No command is served under the name '{name}'.", (await shared.Gateway.SendAsync(name, """{"parcel":"a"}""")).Problem(404));

    [Fact]
    public async Task Gateway_that_exposes_nothing_serves_only_the_endpoints_of_the_application()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.ExposeNothing(), all => all.MapCommand<Put, Put>("/puts", (put, _) => put));
        Assert.Equal(200, (await gateway.Client.PostAsync("/daybook/puts", """{"jar":"a","amount":1}""")).Status);
        Assert.Equal((404, 404), ((await gateway.PutAsync("a", 1)).Status, (await gateway.ReadAsync("jar/a")).Status));
    }

    [Fact]
    public void Internal_command_cannot_be_exposed() => Assert.Contains("[InternalCommand]", Assert.Throws<DaybookException>(
        () => new DaybookHttpOptions().Expose<Expire>().Check(new HashSet<Type> { typeof(Expire) })).Message, StringComparison.Ordinal);
}
