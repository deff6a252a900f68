using System.Text.RegularExpressions;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Templates;

/// <summary>Runs the command lines in the README of a solution from the silo template. Only the ports are changed, to free ones.</summary>
internal sealed partial class ReadmeShell : IAsyncDisposable
{
    private readonly FreePorts _free = new();
    private readonly Dictionary<string, int> _ports = [];
    private readonly Stack<ServerProcess> _started = [];
    private readonly string _folder;

    public ReadmeShell(string folder)
    {
        _folder = folder;
        var project = Path.Combine(folder, Path.GetFileName(folder));
        foreach (var file in new[] { $"{project}/Properties/launchSettings.json", $"{project}/appsettings.Development.json" })
            File.WriteAllText(file, WithFreePorts(File.ReadAllText(file)));
        Blocks = [.. File.ReadAllText($"{folder}/README.md").Split("```").Where((_, at) => at % 2 == 1).Select(b => b.Trim().Split('\n'))];
    }

    /// <summary>The lines of each code block.</summary>
    public IReadOnlyList<string[]> Blocks { get; }

    public static IEnumerable<int> Below(int process) => ProcessTree.ChildrenOf(process).SelectMany(child => Below(child).Prepend(child));

    public string WithFreePorts(string text) => Port().Replace(text,
        port => $"{(_ports.TryGetValue(port.Value, out var free) ? free : _ports[port.Value] = _free.Take())}");

    /// <returns>The output of the last line.</returns>
    public async Task<string> RunAsync(params string[] lines)
    {
        var output = "";
        foreach (var line in lines)
            output = (await Tool.RunAsync("env", Words(line, []))).Succeeded();
        return output;
    }

    public ServerProcess Start(string line, params string[] variables)
    {
        _started.Push(ServerProcess.Start("env", Words(line, variables)));
        return _started.Peek();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started)
        {
            if (!process.HasExited)
                await ProcessTree.KillAsync([.. Below(process.Id)]);
            await process.DisposeAsync();
        }
        _free.Dispose();
    }

    [GeneratedRegex(@"\b(500[1-3]|2111[1-3]|3000[1-3]|12181|15432)\b")]
    private static partial Regex Port();

    // The SDK remembers in its home folder where a tool was restored.
    private string[] Words(string line, string[] variables) =>
    [
        "--chdir", _folder, $"DOTNET_CLI_HOME={_folder}/..", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "DOTNET_CLI_TELEMETRY_OPTOUT=1",
        "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true", "MSBUILDDISABLENODEREUSE=1", "no_proxy=localhost,127.0.0.1", .. variables,
        "sh", "-c", $"exec {WithFreePorts(line)}",
    ];
}
