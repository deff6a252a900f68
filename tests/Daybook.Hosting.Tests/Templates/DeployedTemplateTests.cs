using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Packages;
using Daybook.Servers.Postgres;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>The application of <c>dotnet new daybook</c>, built, started and probed as its deployment files say.</summary>
[Soak]
public sealed class DeployedTemplateTests(ITestOutputHelper output)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Replicas_replaced_and_killed_under_load_fail_and_double_no_command()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        using var solution = await TemplateSolution.NewAsync(ApplicationTemplateTests.Packages, "daybook", "Acme.Stock");
        var image = await BuildAsync(solution);
        await RefusesStrangersAsync(image, server.ConnectionString);
        await using var deployment = new Deployment(image, server.ConnectionString);
        try
        {
            await ReplaceAndKillAsync(deployment);
        }
        finally
        {
            output.WriteLine(deployment.Output);
        }
    }

    [Fact]
    public async Task Image_without_a_connection_string_does_not_start_and_names_the_variable()
    {
        using var solution = await TemplateSolution.NewAsync(ApplicationTemplateTests.Packages, "daybook", "Acme.Stock");
        var image = await BuildAsync(solution);
        await using var process = image.Run("ASPNETCORE_URLS=http://127.0.0.1:0");

        Assert.Contains(image.ConnectionVariable, await process.ReadLineAsync("Unhandled exception").WaitAsync(Wait.Limit),
            StringComparison.Ordinal);
        Assert.NotEqual(0, await process.WaitForExitAsync());
        Assert.Contains($"{image.ConnectionVariable}: Host=", await File.ReadAllTextAsync(solution["Acme.Stock/compose.yaml"]),
            StringComparison.Ordinal);
    }

    private static async Task RefusesStrangersAsync(PublishedImage image, string connectionString)
    {
        await using var pod = new Pod(image, connectionString);
        await pod.PassesAsync("readiness", image.StartupLimit);

        Assert.Equal(401, (await pod.Client.PostAsync("/daybook/commands/Add", """{"item":"nail","count":2}""", "first")).Status);
        Assert.Equal(401, (await pod.Client.GetAsync("/daybook/aggregates/item/nail")).Status);
        Assert.False(await SiloCaller.GreetsStrangersAsync(pod.SiloPort));

        pod.Process.Terminate();
        Assert.Equal(0, await pod.Process.WaitForExitAsync().WaitAsync(Wait.Limit));
    }

    private static async Task ReplaceAndKillAsync(Deployment deployment)
    {
        await Task.WhenAll(deployment.AddAsync(), deployment.AddAsync());
        using var load = new StockLoad(deployment);
        await load.ContinuesAsync();

        foreach (var old in deployment.Ready)
        {
            await deployment.AddAsync();
            await deployment.StopAsync(old);
            await load.ContinuesAsync();
        }

        // After a kill the survivor owns the book. So the second kill hits the owner, and the third a replica that forwards.
        foreach (var victim in new[] { 0, 0, 1 })
        {
            await deployment.KillAsync(deployment.Ready[victim]);
            await load.ContinuesAsync();
            await deployment.AddAsync();
            await load.ContinuesAsync();
        }
        await load.StopAndVerifyAsync();
    }

    private static async Task<PublishedImage> BuildAsync(TemplateSolution solution)
    {
        var image = new PublishedImage(solution["Acme.Stock"]);
        await image.BuildAsync();
        return image;
    }
}
