using System.Reflection;
using System.Text.Json.Nodes;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>Runs <c>daybook upgrade</c> of this build on a book, and checks the results.</summary>
/// <param name="book">The value of <c>--book</c>.</param>
/// <param name="previous">The release that created the book.</param>
internal sealed class UpgradeTool(string book, Release previous)
{
    private static readonly string s_program = Checkout.PathOf("src", "Daybook.Cli", "bin",
        typeof(UpgradeTool).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration, "net10.0", "Daybook.Cli.dll");

    public async Task<(string Level, int OlderProcesses)> StatusAsync()
    {
        var status = JsonNode.Parse((await RunAsync("status", "--json")).Succeeded())!;
        Assert.Equal(Release.Today, (string?)status["newestLevel"]);
        return ((string)status["level"]!, status["olderProcesses"]!.AsArray().Count);
    }

    public async Task FinalizeAsync()
    {
        (await RunAsync("finalize")).Succeeded();
        Assert.Equal((Release.Today, 0), await StatusAsync());
    }

    public async Task FinalizeIsRefusedAsync()
    {
        var run = await RunAsync("finalize");
        Assert.True(run.ExitCode != 0, $"The upgrade was finalized while an older process ran:\n{run.Output}");
        Assert.Contains("older", run.Error + run.Output, StringComparison.Ordinal);
        var (level, olderProcesses) = await StatusAsync();
        Assert.Equal(previous.Name, level);
        Assert.NotEqual(0, olderProcesses);
    }

    private Task<ToolRun> RunAsync(params string[] args) => Tool.RunAsync("dotnet", [s_program, "upgrade", .. args, "--book", book]);
}
