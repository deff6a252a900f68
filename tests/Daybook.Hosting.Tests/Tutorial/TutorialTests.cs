using System.Globalization;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Tutorial;

/// <summary>Does what the tutorial says, outside of the repository and with the packages of this build.</summary>
[Soak]
public sealed class TutorialTests : IAsyncLifetime
{
    private const int MostLines = 200;

    private readonly FreePorts _ports = new();
    private readonly Stack<ServerProcess> _running = new();
    private PackageFolder _folder = null!;
    private string[] _shell = ["bash", "-c"];

    public async Task InitializeAsync() => _folder = await PackageFolder.WithAsync(
        "Daybook", "Daybook.Abstractions", "Daybook.AspNetCore", "Daybook.Core", "Daybook.Embedded", "Daybook.Hosting", "Daybook.Testing");

    public async Task DisposeAsync()
    {
        foreach (var process in _running)
            await process.DisposeAsync();
        _ports.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Commands_of_the_tutorial_print_what_the_page_shows()
    {
        var address = string.Create(CultureInfo.InvariantCulture, $"localhost:{_ports.Take()}");
        var page = Checkout.Read("docs", "start", "tutorial.md").Replace("localhost:5000", address, StringComparison.Ordinal);
        var blocks = PageBlock.Of(page).ToList();
        Assert.InRange(blocks.Where(block => block.File.Length > 0).Sum(block => block.Text.Count(c => c == '\n')), 1, MostLines);
        foreach (var block in blocks)
        {
            if (block.Language == "csharp")
                await File.WriteAllTextAsync(_folder[block.File], block.Text);
            else
                await FollowAsync(block);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Commands_of_the_tutorial_work_in_PowerShell()
    {
        _shell = ["env", "POWERSHELL_TELEMETRY_OPTOUT=1", await DeveloperTools.PowerShellAsync(), "-NoProfile", "-Command"];
        Assert.All(PageBlock.Of(Checkout.Read("docs", "start", "tutorial.md")).SelectMany(block => block.Commands),
            step => Assert.Matches("^((dotnet|curl) [^|]*)?$", step.Command)); // Windows has no grep or the like
        await Commands_of_the_tutorial_print_what_the_page_shows();
    }

    private async Task FollowAsync(PageBlock block)
    {
        foreach (var (command, output) in block.Commands)
        {
            if (command.StartsWith("dotnet run --project ", StringComparison.Ordinal))
                await StartAsync(command.Split(' ')[3..]);
            if (command.Length == 0 || command.StartsWith("dotnet run ", StringComparison.Ordinal))
                await ExpectLinesAsync(output);
            else if (await RunAsync(command) is var printed && output.Length > 0)
                PageBlock.ExpectOutput(output, printed);
        }
    }

    /// <summary>Does what <c>dotnet run</c> does, but has no process between this one and the program, which would outlive it.</summary>
    private async Task StartAsync(string[] arguments)
    {
        var project = arguments[0];
        await RunAsync($"dotnet build {project} {string.Join(' ', PackageFolder.OneNode)}");
        string[] profile = File.Exists(_folder[$"{project}/Properties/launchSettings.json"]) ? ["--environment", "Development"] : [];
        _running.Push(ServerProcess.Start("dotnet", [_folder[$"{project}/bin/Debug/net10.0/{project}.dll"], .. arguments[1..], .. profile],
            _folder.Path));
    }

    private async Task ExpectLinesAsync(string output)
    {
        foreach (var line in output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            PageBlock.ExpectOutput(line, await _running.Peek().ReadLineAsync(line.Split('…')[0]).WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private async Task<string> RunAsync(string command) =>
        (await Tool.RunAsync(_shell[0], [.. _shell[1..], $"cd '{_folder.Path}' && {command}"])).Succeeded();
}
