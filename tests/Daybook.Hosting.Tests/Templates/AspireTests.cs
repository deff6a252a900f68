using System.Runtime.InteropServices;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>Builds and runs the AppHost of the page on Aspire. No project of the solution references Aspire's large packages.</summary>
[Soak]
public sealed class AspireTests(ITestOutputHelper output)
{
    private const string Project = "Stock/AppHost/AppHost.csproj";
    private const string Profile = "Stock/AppHost/Properties/launchSettings.json";
    private const string Connections = "select count(*) from pg_stat_activity where backend_type = 'client backend'";

    private static readonly string[] s_offline =
    [
        "DOTNET_CLI_TELEMETRY_OPTOUT=1", "ASPIRE_CLI_TELEMETRY_OPTOUT=1", "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true",
        "ASPIRE_VERSION_CHECK_DISABLED=true", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "Daybook__Replicas__Address=127.0.0.1",
    ];

    [SkippableFact(typeof(MissingToolException))]
    public async Task AppHost_runs_two_replicas_of_the_template_on_one_book()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        using var solution = await TemplateSolution.NewAsync(ApplicationTemplateTests.Packages, "daybook", "Stock");
        using var ports = new FreePorts();
        var address = new Uri($"http://127.0.0.1:{ports.Take()}");
        await BuildAsync(solution);
        solution.Replace("Stock/Stock/Properties/launchSettings.json", ":5000", $":{address.Port}");
        solution.Replace(Profile, ":15000", $":{ports.Take()}");
        solution.Replace(Profile, ":15001", $":{ports.Take()}");

        await using var host = Start(solution, server);
        try
        {
            await Wait.UntilAsync(async () => host.HasExited || await HasTwoReplicasAsync(server), "both replicas run");
            Assert.False(host.HasExited, host.OutputTail);
            await Wait.UntilAsync(() => Health.IsGoodAsync(address), "the application is ready");
            using var client = new ApiClient(address);
            await Wait.UntilAsync(async () =>
                (await client.PostAsync("/daybook/commands/Add", """{"item":"nail","count":3}""", "add-1")).Status == 200, "it accepts");
            Assert.Equal("3", (await client.GetAsync("/daybook/aggregates/item/nail")).Text("count"));
        }
        finally
        {
            output.WriteLine(host.OutputTail);
            host.Terminate();
            await host.WaitForExitAsync().WaitAsync(3 * Wait.Limit);
            await Wait.UntilAsync(async () => await server.QueryAsync(Connections) == "1", "Aspire has stopped the replicas");
        }
    }

    private static async Task BuildAsync(TemplateSolution solution)
    {
        // The solution restores only from the machine's cache. This fills it, and skips the reference to the missing application.
        using var outside = new TemporaryFolder();
        await DotnetAsync("restore", outside.Write("AppHost.csproj", Block("xml")));

        Directory.CreateDirectory(solution["Stock/AppHost/Properties"]);
        await File.WriteAllTextAsync(solution[Project], Block("xml"));
        await File.WriteAllTextAsync(solution[Profile], Block("json"));
        await File.WriteAllTextAsync(solution["Stock/AppHost/AppHost.cs"], Block("csharp"));
        await DotnetAsync("build", solution[Project]);
    }

    /// <summary>Only .NET is on the path, so that Aspire finds no container engine. Its files and secrets go to a temporary home.</summary>
    private static ServerProcess Start(TemplateSolution solution, PostgresServer server)
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        var home = Directory.CreateDirectory(solution["home"]).FullName;
        return ServerProcess.Start("env",
        [
            "-i", $"PATH={dotnet}", $"DOTNET_ROOT={dotnet}", $"HOME={home}", $"ConnectionStrings__Daybook={server.ConnectionString}",
            .. s_offline, "dotnet", "run", "--no-build", "--project", "AppHost",
        ], solution["Stock"]);
    }

    private static async Task<bool> HasTwoReplicasAsync(PostgresServer server) =>
        await server.QueryAsync("select to_regclass('daybook_store.leases') is not null") == "t"
        && await server.QueryAsync("select count(*) from daybook_store.leases where name like 'replicas/alive/%'") == "2";

    private static async Task DotnetAsync(string verb, string project)
    {
        using var limit = new CancellationTokenSource(15 * Wait.Limit);
        (await Tool.RunAsync("env", [.. s_offline, "dotnet", verb, project, .. PackageFolder.OneNode], limit.Token)).Succeeded();
    }

    private static string Block(string language) =>
        Assert.Single(Checkout.Read("docs", "deploy", "aspire.md").Split($"```{language}\n").Skip(1)).Split("```")[0];
}
