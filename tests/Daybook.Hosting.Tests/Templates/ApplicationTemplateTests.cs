using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Templates;

[Integration]
public sealed class ApplicationTemplateTests
{
    internal static readonly string[] Packages =
    [
        "Daybook", "Daybook.Abstractions", "Daybook.AspNetCore", "Daybook.Core", "Daybook.Dashboard", "Daybook.Embedded", "Daybook.Hosting",
        "Daybook.Orleans", "Daybook.Plugins", "Daybook.Postgres", "Daybook.Testing", "Daybook.ZooKeeper",
    ];

    private static readonly string[] s_files =
        [".dockerignore", ".gitignore", "Dockerfile", "compose.yaml", "Acme.Stock/appsettings.json", "Acme.Stock/daybook.events.lock"];

    [Fact]
    public async Task Application_of_the_template_passes_its_tests_and_serves()
    {
        using var solution = await TemplateSolution.NewAsync(Packages, "daybook", "Acme.Stock");
        var tested = await solution.TestAsync("Acme.Stock");
        Assert.Contains("Passed!", tested, StringComparison.Ordinal);
        Assert.DoesNotContain("warning DAYBOOK", tested, StringComparison.Ordinal);
        Assert.All(s_files, file => Assert.True(File.Exists(solution[$"Acme.Stock/{file}"]), file));
        Assert.Contains("  name: acme-stock", await File.ReadAllLinesAsync(solution["Acme.Stock/kubernetes.yaml"]));
        Assert.Contains("Development", await File.ReadAllTextAsync(solution["Acme.Stock/Acme.Stock/Properties/launchSettings.json"]),
            StringComparison.Ordinal);

        using var ports = new FreePorts();
        var address = new Uri($"http://127.0.0.1:{ports.Take()}");
        var (program, token) = (solution["Acme.Stock/Acme.Stock/bin/Debug/net10.0/Acme.Stock.dll"], $"{Guid.NewGuid():N}");
        await using (ServerProcess.Start("dotnet", [program, "--urls", $"{address}", "--Daybook:Dashboard:Token", token],
            solution["Acme.Stock"]))
        {
            using var client = new ApiClient(address);
            await Wait.UntilAsync(() => Health.IsGoodAsync(address), "the application was healthy");
            Assert.Equal(200, (await client.PostAsync("/daybook/commands/Add", """{"item":"nail","count":3}""")).Status);
            Assert.Equal("Healthy", await client.Http.GetStringAsync("/health/progress"));
            Assert.Equal("Healthy", await client.Http.GetStringAsync("/health/live"));
            Assert.True(Directory.Exists(solution["Acme.Stock/data"]));
            Assert.Equal(401, (await client.GetAsync("/dashboard/")).Status);
            client.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
            Assert.Contains("<title>", await client.Http.GetStringAsync("/dashboard/"), StringComparison.Ordinal);
            Assert.Equal("3", (await client.GetAsync("/daybook/aggregates/item/nail")).Text("count"));
        }
    }

    [Fact, Soak]
    public async Task Application_of_the_template_gets_another_project_of_tests()
    {
        using var solution = await TemplateSolution.NewAsync(Packages, "daybook", "Acme.Stock");
        await solution.AddAsync("daybook-tests", "Acme.More", "--application", "../Acme.Stock/Acme.Stock/Acme.Stock.csproj", "--command",
            "Acme.Stock.Add");
        Assert.Contains("Passed!", await solution.TestAsync("Acme.More"), StringComparison.Ordinal);
    }
}
