using System.Globalization;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Tutorial;

/// <summary>Runs the first programs of the README and of the pages on hosting and reading, with only the packages that they name.</summary>
[Integration]
public sealed class FirstLinesTests : IDisposable
{
    private static readonly string s_program = FirstCodeOf(Checkout.Read("README.md"));
    private static readonly string s_types = s_program[s_program.IndexOf("[EventType", StringComparison.Ordinal)..];
    private static readonly string s_hosting = Checkout.Read("docs", "build", "hosting.md");

    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();

    public void Dispose()
    {
        _ports.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Program_of_the_readme_has_one_effect_however_often_it_runs_and_the_page_on_reading_lists_it()
    {
        using var program = new PageProgram(s_program, "Daybook");
        var first = await RunAsync(program);
        Assert.Contains("Accepted", first, StringComparison.Ordinal);
        Assert.Contains("Balance = 30", first, StringComparison.Ordinal);
        Assert.Equal(first, await RunAsync(program));

        using var reader = new PageProgram(FirstCodeOf(Checkout.Read("docs", "build", "reading.md")), "Daybook");
        var events = (await RunAsync(reader)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(6, events.Length);
        Assert.Contains(events, line => line.StartsWith("account/bob 3 moved.v1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Console_program_of_the_page_on_hosting_runs_with_the_packages_that_it_names()
    {
        using var program = new PageProgram(HostingCode("Host.CreateApplicationBuilder") + s_types, PackagesFor("a console application"));
        Assert.Contains("Accepted", await RunAsync(program), StringComparison.Ordinal);
    }

    [Fact, Soak]
    public async Task Requests_of_the_page_on_hosting_get_the_answers_that_it_shows()
    {
        using var program = new PageProgram(HostingCode("WebApplication.CreateBuilder").Replace("app.MapDaybook();",
            """app.MapDaybook().MapEvents("/payments", new EventFilter { Category = "account", Types = ["moved.v1"] });""",
            StringComparison.Ordinal) + s_types, PackagesFor("an ASP.NET Core application"));
        var address = string.Create(CultureInfo.InvariantCulture, $"localhost:{_ports.Take()}");
        await using var server = ServerProcess.Start(
            "dotnet", [.. program.CommandLine, "--urls", $"http://{address}", "--environment", "Development"], _folder.Path);
        await server.ReadLineAsync("      Application started");
        var page = s_hosting.Replace("localhost:5000", address, StringComparison.Ordinal);
        var requests = PageBlock.Of(page).Where(block => block.Text.StartsWith("curl ", StringComparison.Ordinal)).ToList();
        Assert.Equal(2, requests.Count);
        foreach (var part in requests[0].Text.Split("curl ", StringSplitOptions.RemoveEmptyEntries))
        {
            var (command, shown) = (part.Split('\n')[0], part.Split('\n', StringSplitOptions.RemoveEmptyEntries)[1..]);
            var answer = (await Tool.RunAsync("bash", ["-c", $"curl -sS {command}"])).Succeeded();
            Assert.StartsWith("HTTP/1.1 200 OK", answer, StringComparison.Ordinal);
            Assert.All(shown, line => Assert.Contains(line, answer, StringComparison.Ordinal));
        }
        await using var following = ServerProcess.Start("bash", ["-c", $"exec {requests[1].Text.Split('\n')[0]}"]);
        await following.ReadLineAsync("event: moved.v1");
    }

    private static string FirstCodeOf(string page) => PageBlock.Of(page).First(block => block.Language == "csharp").Text;

    /// <summary>The names in backticks in a row of the table of packages.</summary>
    private static string[] PackagesFor(string application) =>
    [
        .. s_hosting.Split('\n').Single(line => line.StartsWith($"| {application} |", StringComparison.Ordinal))
            .Split('`').Where((_, i) => i % 2 == 1),
    ];

    private static string HostingCode(string part) =>
        PageBlock.Of(s_hosting).Single(block => block.Text.Contains(part, StringComparison.Ordinal)).Text;

    private async Task<string> RunAsync(PageProgram program) => (await Tool.RunAsync(
        "bash", ["-c", $"cd '{_folder.Path}' && exec dotnet {string.Join(' ', program.CommandLine.Select(word => $"'{word}'"))}"]))
        .Succeeded();
}
