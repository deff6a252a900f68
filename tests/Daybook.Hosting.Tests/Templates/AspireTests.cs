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
    private const string Application = "Stock/Stock/Program.cs";
    private const string DashboardKey = "key-of-the-test";
    private const string Connections = "select count(*) from pg_stat_activity where backend_type = 'client backend'";

    private static readonly string[] s_offline =
    [
        "DOTNET_CLI_TELEMETRY_OPTOUT=1", "ASPIRE_CLI_TELEMETRY_OPTOUT=1", "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true",
        "ASPIRE_VERSION_CHECK_DISABLED=true", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "Daybook__Replicas__Address=127.0.0.1",
    ];

    [SkippableFact(typeof(MissingToolException))]
    public async Task AppHost_runs_two_replicas_on_one_book_and_shows_their_telemetry()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        using var solution = await TemplateSolution.NewAsync(ApplicationTemplateTests.Packages, "daybook", "Stock");
        using var ports = new FreePorts();
        var address = new Uri($"http://127.0.0.1:{ports.Take()}");
        using var dashboard = new ApiClient(new Uri($"http://127.0.0.1:{ports.Take()}"));
        dashboard.Http.DefaultRequestHeaders.Add("x-api-key", DashboardKey);
        await AddAppHostAsync(solution);
        solution.Replace("Stock/Stock/Properties/launchSettings.json", ":5000", $":{address.Port}");
        solution.Replace(Profile, ":15000", $":{dashboard.Http.BaseAddress!.Port}");
        solution.Replace(Profile, ":15001", $":{ports.Take()}");

        await RunAsync(solution, server, address, async () =>
        {
            await Wait.UntilAsync(() => AddsAsync(address, "add-1"), "the template accepts a command");
            await Wait.UntilAsync(() => HasCountAsync(address, "3"), "the item has the count of that command");
        });

        await AddTelemetryAndDataSourceAsync(solution);
        await RunAsync(solution, server, address, async () =>
        {
            await Wait.UntilAsync(async () => await AddsAsync(address, "add-2") && await ReplicasWithSpanAsync(dashboard, "send Add") == 2,
                "each replica has answered the same command");
            await Wait.UntilAsync(() => HasCountAsync(address, "6"), "the commands of both runs have counted once");
            await Wait.UntilAsync(async () => await ReplicasWithSpanAsync(dashboard, "react notifications") > 0, "the reaction is traced");
            await Wait.UntilAsync(() => HasMetricsAsync(dashboard), "the dashboard has Daybook's metrics");
            Assert.Equal(0, await ReplicasWithSpanAsync(dashboard, "postgresql"));
        });
    }

    /// <summary>Builds the AppHost, starts it, checks it once the application is ready, and stops it.</summary>
    private async Task RunAsync(TemplateSolution solution, PostgresServer server, Uri address, Func<Task> check)
    {
        await DotnetAsync("build", solution[Project]);
        await using var host = Start(solution, server);
        try
        {
            await Wait.UntilAsync(async () => host.HasExited || await HasTwoReplicasAsync(server), "both replicas run");
            Assert.False(host.HasExited, host.OutputTail);
            await Wait.UntilAsync(() => Health.IsGoodAsync(address), "the application is ready");
            await host.ReadLineAsync("      Resource 'stock' is ready.").WaitAsync(3 * Wait.Limit);
            await check();
        }
        finally
        {
            output.WriteLine(host.OutputTail);
            host.Terminate();
            await host.WaitForExitAsync().WaitAsync(3 * Wait.Limit);
            await Wait.UntilAsync(async () => await server.QueryAsync(Connections) == "1", "Aspire has stopped the replicas");
        }
    }

    private static async Task AddAppHostAsync(TemplateSolution solution)
    {
        await FillCacheAsync(Block("xml", 0));
        Directory.CreateDirectory(solution["Stock/AppHost/Properties"]);
        await File.WriteAllTextAsync(solution[Project], Block("xml", 0));
        await File.WriteAllTextAsync(solution[Profile], Block("json", 0));
        await File.WriteAllTextAsync(solution["Stock/AppHost/AppHost.cs"], Block("csharp", 0));
    }

    /// <summary>Npgsql's metrics are off, so that any metrics in the dashboard are Daybook's.</summary>
    private static async Task AddTelemetryAndDataSourceAsync(TemplateSolution solution)
    {
        var packages = $"""{Block("xml", 1)}<ItemGroup><PackageReference Include="Aspire.Npgsql" Version="13.6.5" /></ItemGroup>""";
        await FillCacheAsync($"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
              {packages}
            </Project>
            """);
        solution.Replace("Stock/Stock/Stock.csproj", "</Project>", $"{packages}</Project>");
        solution.Replace(Application, "using Stock;", "using OpenTelemetry;\nusing Stock;");
        solution.Replace(Application, """UsePostgres(builder.Configuration, "Daybook")""", "UsePostgres()");
        solution.Replace(Application, "var app = ", $$"""
            {{Block("csharp", 1)}}
            builder.AddNpgsqlDataSource("Daybook", npgsql =>
            {
                npgsql.DisableTracing = true;
                npgsql.DisableMetrics = true;
            });
            var app =
            """);
    }

    /// <summary>The solution restores only from the machine's cache. This fills it, and skips references to missing projects.</summary>
    private static async Task FillCacheAsync(string project)
    {
        using var outside = new TemporaryFolder();
        await DotnetAsync("restore", outside.Write("Packages.csproj", project));
    }

    /// <summary>Only .NET is on the path, so that Aspire finds no container engine. Its files and secrets go to a temporary home.</summary>
    private static ServerProcess Start(TemplateSolution solution, PostgresServer server)
    {
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        var home = Directory.CreateDirectory(solution["home"]).FullName;
        return ServerProcess.Start("env",
        [
            "-i", $"PATH={dotnet}", $"DOTNET_ROOT={dotnet}", $"HOME={home}", $"ConnectionStrings__Daybook={server.ConnectionString}",
            $"AppHost__DashboardApiKey={DashboardKey}", "Logging__LogLevel__Aspire.Hosting.Health=Debug",
            .. s_offline, "dotnet", "run", "--no-build", "--project", "AppHost",
        ], solution["Stock"]);
    }

    private static async Task<bool> HasTwoReplicasAsync(PostgresServer server) =>
        await server.QueryAsync("select to_regclass('daybook_store.leases') is not null") == "t"
        && await server.QueryAsync("select count(*) from daybook_store.leases where name like 'replicas/alive/%'") == "2";

    private static async Task<bool> AddsAsync(Uri address, string key) =>
        await AskAsync(address, client => client.PostAsync("/daybook/commands/Add", """{"item":"nail","count":3}""", key))
            is { Status: 200 };

    private static async Task<bool> HasCountAsync(Uri address, string count) =>
        (await AskAsync(address, client => client.GetAsync("/daybook/aggregates/item/nail")))?.Text("count") == count;

    /// <summary>Aspire's proxy picks a replica for each new connection. Null if that replica does not listen yet.</summary>
    private static async Task<Answer?> AskAsync(Uri address, Func<ApiClient, Task<Answer>> ask)
    {
        using var client = new ApiClient(address);
        try
        {
            return await ask(client);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private static async Task<int> ReplicasWithSpanAsync(ApiClient dashboard, string name)
    {
        var answer = await dashboard.GetAsync("/api/telemetry/spans?limit=10000");
        Assert.Equal(200, answer.Status);
        return answer.Body.GetProperty("data").GetProperty("resourceSpans").EnumerateArray().Count(replica =>
            replica.GetProperty("scopeSpans").EnumerateArray().SelectMany(scope => scope.GetProperty("spans").EnumerateArray())
                .Any(span => span.GetProperty("name").ValueEquals(name)));
    }

    private static async Task<bool> HasMetricsAsync(ApiClient dashboard) =>
        (await dashboard.GetAsync("/api/telemetry/resources")).Body.EnumerateArray()
            .Any(replica => replica.GetProperty("hasMetrics").GetBoolean());

    private static async Task DotnetAsync(string verb, string project)
    {
        using var limit = new CancellationTokenSource(15 * Wait.Limit);
        (await Tool.RunAsync("env", [.. s_offline, "dotnet", verb, project, .. PackageFolder.OneNode], limit.Token)).Succeeded();
    }

    private static string Block(string language, int index) =>
        Checkout.Read("docs", "deploy", "aspire.md").Split($"```{language}\n")[index + 1].Split("```")[0];
}
