using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Tests.Templates;

[Soak]
public sealed class SiloTemplateTests
{
    private const string Name = "Acme.Stock";
    private static readonly TimeSpan s_start = TimeSpan.FromMinutes(3);

    private static readonly string[] s_packages =
    [
        "Daybook.Abstractions", "Daybook.AspNetCore", "Daybook.BookKeeper", "Daybook.Cli", "Daybook.Core", "Daybook.Dashboard",
        "Daybook.Hosting", "Daybook.Orleans", "Daybook.Plugins", "Daybook.Postgres", "Daybook.Testing", "Daybook.Tiering",
        "Daybook.ZooKeeper",
    ];

    private readonly ConcurrentDictionary<string, bool> _signals = [];

    [SkippableFact(typeof(MissingToolException))]
    public async Task Commands_of_the_readme_run_three_silos_that_survive_the_loss_of_one()
    {
        await DebianTool.RequireAsync("/usr/share/java/zookeeper.jar", "zookeeper");
        await DebianTool.RequireAsync("/usr/bin/pg_ctlcluster", "postgresql");
        await DebianTool.RequireAsync("curl", "curl");
        using var solution = await TemplateSolution.NewAsync(s_packages, "daybook-silo", Name);
        Assert.Contains($"./{Name}", await File.ReadAllTextAsync(solution[$"{Name}/Dockerfile"]), StringComparison.Ordinal);
        await using var collector = await StartCollectorAsync();
        await using var shell = new ReadmeShell(solution[Name]);
        await shell.RunAsync(shell.Blocks[0]);
        Assert.Contains("Passed!", await solution.TestAsync(Name), StringComparison.Ordinal);
        var servers = shell.Start($"{shell.Blocks[1].Single()} --zookeeper-port 12181 --postgres-port 15432");
        var data = (await servers.ReadLineAsync("Starting").WaitAsync(s_start)).Split(' ')[^1];
        await servers.ReadLineAsync("Ready").WaitAsync(s_start);
        var silos = await StartSilosAsync(shell, collector.Urls.Single());
        Assert.All(silos.Append(servers).SelectMany(each => ReadmeShell.Below(each.Id)).SelectMany(each => Listeners.Of(each)),
            listener => Assert.True(IPAddress.IsLoopback(listener.Address), $"{listener}"));

        Assert.Equal("""{"count":2}""", await shell.RunAsync(shell.Blocks[3]));
        await ProcessTree.KillAsync([.. ReadmeShell.Below(silos[1].Id)]);
        Assert.Equal("""{"count":4}""", await shell.RunAsync(shell.Blocks[4]));

        await ExpectOwnersAsync(shell, 2);
        await ExpectServingAsync(shell);
        await Wait.UntilAsync(() => _signals.Count == 3, "Daybook's metrics, traces and logs reached the collector");
        await RefusesStrangersInProductionAsync(shell, [silos[0], silos[2]]);
        var children = ReadmeShell.Below(servers.Id).ToList();
        servers.Terminate();
        await Wait.UntilAsync(() => children.All(ProcessTree.HasEnded) && !Directory.Exists(data), "the servers and their data were gone");
    }

    private static async Task<List<ServerProcess>> StartSilosAsync(ReadmeShell shell, string collector)
    {
        List<ServerProcess> silos = [];
        foreach (var line in shell.Blocks[2])
        {
            silos.Add(shell.Start(line, $"OTEL_EXPORTER_OTLP_ENDPOINT={collector}", "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf",
                "OTEL_METRIC_EXPORT_INTERVAL=5000"));
            await silos[^1].ReadLineAsync("      Application started").WaitAsync(s_start);
        }
        await ExpectOwnersAsync(shell, 3);
        return silos;
    }

    /// <summary>Replaces the silos of the launch profiles by one that has only the settings of the README's table.</summary>
    private static async Task RefusesStrangersInProductionAsync(ReadmeShell shell, ServerProcess[] running)
    {
        var port = int.Parse(shell.WithFreePorts("21111"), CultureInfo.InvariantCulture);
        Assert.True(await SiloCaller.GreetsStrangersAsync(port), "Development on loopback needs no certificate.");
        foreach (var silo in running)
            await ProcessTree.KillAsync([.. ReadmeShell.Below(silo.Id)]);
        string[] settings =
        [
            "ASPNETCORE_URLS=http://localhost:5002;http://localhost:5003", "ZooKeeper=127.0.0.1:12181", "Silo__SiloPort=21111",
            "Silo__AdvertisedIPAddress=127.0.0.1", "ConnectionStrings__ReadModels=Host=127.0.0.1;Port=15432;Username=postgres",
        ];

        var started = shell.Start($"dotnet run --no-build --project {Name} --no-launch-profile", [.. settings.Select(shell.WithFreePorts)]);
        await started.ReadLineAsync("      Application started").WaitAsync(s_start);

        foreach (var line in shell.Blocks[3])
            Assert.Equal("401", await shell.RunAsync($"{line} --output /dev/null --write-out %{{http_code}}"));
        Assert.False(await SiloCaller.GreetsStrangersAsync(port));
    }

    private static Task ExpectOwnersAsync(ReadmeShell shell, int silos) => Wait.UntilAsync(async () =>
    {
        using var output = new StringWriter();
        string[] words = ["leases", "list", "--json", "--book", shell.WithFreePorts("zookeeper://127.0.0.1:12181")];
        return await Cli.DaybookTool.RunAsync(words, _ => null, output, output) == 0
            && JsonElement.Parse($"{output}").EnumerateArray().DistinctBy(lease => $"{lease.GetProperty("owner")}").Count() == silos;
    }, $"{silos} silos owned all partitions");

    /// <summary>The README's item need not have been on the lost silo, so this uses many.</summary>
    private static async Task ExpectServingAsync(ReadmeShell shell)
    {
        for (var item = 0; item < 24; item++)
        {
            var lines = shell.Blocks[4][1..].Select(line => line
                .Replace("nail", $"item-{item}", StringComparison.Ordinal).Replace("second", $"key-{item}", StringComparison.Ordinal));
            Assert.Equal("""{"count":2}""", await shell.RunAsync([.. lines]));
        }
        foreach (var path in new[] { "health", "health/live", "health/progress" })
            await Wait.UntilAsync(async () => await shell.RunAsync($"curl localhost:5001/{path}") == "Healthy", $"/{path} was healthy");
    }

    private async Task<WebApplication> StartCollectorAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var collector = builder.Build();
        collector.MapPost("/v1/{signal}", async (string signal, HttpRequest request) =>
        {
            using var body = new StreamReader(request.Body);
            if ((await body.ReadToEndAsync()).Contains("Daybook", StringComparison.Ordinal))
                _signals[signal] = true;
        });
        await collector.StartAsync();
        return collector;
    }
}
