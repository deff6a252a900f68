using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>The image of a solution's Dockerfile without a container engine: its command lines run as plain processes, in a folder that
/// stands for <c>/app</c>. Settings and probes are read from the Kubernetes manifest.</summary>
internal sealed class PublishedImage(string solution)
{
    private readonly string[] _dockerfile = File.ReadAllLines(Path.Combine(solution, "Dockerfile"));
    private readonly string _manifest = File.ReadAllText(Path.Combine(solution, "kubernetes.yaml"));
    private readonly string _app = $"{solution}.image";

    /// <summary>The variable that the manifest fills from its secret.</summary>
    public string ConnectionVariable => InManifest(@"name: (\w+)\s+valueFrom:\s+secretKeyRef");

    /// <summary>The variable that the manifest sets to the pod's address.</summary>
    public string AddressVariable => InManifest(@"name: (\w+)\s+valueFrom:\s+fieldRef");

    /// <summary>The variable that the manifest sets to the port for other replicas.</summary>
    public string PortVariable => InManifest(@"name: (\w+)\s+value: ""\d+""");

    /// <summary>The setting in the published <c>appsettings.json</c>.</summary>
    public TimeSpan RequestTimeout => JsonNode.Parse(File.ReadAllText(Path.Combine(_app, "appsettings.json")))!
        ["Daybook"]![nameof(RequestTimeout)].Deserialize<TimeSpan>();

    /// <summary>How long the manifest lets a replica take to start.</summary>
    public TimeSpan StartupLimit => TimeSpan.FromSeconds(StartupSetting("periodSeconds") * StartupSetting("failureThreshold"));

    /// <summary>The path that a probe requests, such as <c>readiness</c>.</summary>
    public string PathOf(string probe) => InManifest($@"{probe}Probe:\s+httpGet:\s+path: (\S+)");

    public async Task BuildAsync()
    {
        if (Command("RUN").Contains("--self-contained"))
            await PackageFolder.RestoreRuntimeAsync();
        var command = Command("RUN").Select(word => word == "/app" ? _app : word)
            .Append("-p:PublishReadyToRunComposite=false"); // it takes five minutes on two cores
        (await Tool.RunAsync("env", [$"--chdir={solution}", .. command, .. PackageFolder.OneNode])).Succeeded();
    }

    /// <summary>Starts the entry point with the image's environment and more <c>NAME=value</c> pairs.</summary>
    public ServerProcess Run(params string[] environment) =>
        ServerProcess.Start("env", [.. Instructions("ENV"), .. environment, .. Command("ENTRYPOINT")], _app);

    private IEnumerable<string> Instructions(string name) =>
        _dockerfile.Where(line => line.StartsWith($"{name} ", StringComparison.Ordinal)).Select(line => line[(name.Length + 1)..]);

    private string[] Command(string instruction) => JsonSerializer.Deserialize<string[]>(Instructions(instruction).Single())!;

    private int StartupSetting(string name) =>
        int.Parse(InManifest($@"(?s)startupProbe:.*?{name}: (\d+)"), CultureInfo.InvariantCulture);

    private string InManifest(string pattern) => Assert.Single(Regex.Matches(_manifest, pattern)).Groups[1].Value;
}
