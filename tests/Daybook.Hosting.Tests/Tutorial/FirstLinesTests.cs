using System.Globalization;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Tutorial;

/// <summary>Runs the first program of the README, and the requests that the page on hosting sends to the same accounts.</summary>
[Integration]
public sealed class FirstLinesTests : IDisposable
{
    private const string Server = """
        using Daybook;
        using Daybook.AspNetCore;
        using Daybook.Embedded;
        using Daybook.Hosting;

        var builder = WebApplication.CreateBuilder(args);
        builder.AddDaybook(book => book.UseEmbedded("data").AddHandlersFrom<Transfer>());
        var app = builder.Build();
        app.MapDaybook().MapEvents("/payments", new EventFilter { Category = "account", Types = ["moved.v1"] });
        app.Run();

        """;

    private static readonly string s_program = PageBlock.Of(Checkout.Read("README.md")).First(block => block.Language == "csharp").Text;

    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();

    public void Dispose()
    {
        _ports.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Program_of_the_readme_has_one_effect_however_often_it_runs()
    {
        using var program = new PageProgram(s_program);
        var first = await RunAsync(program);
        Assert.Contains("Accepted", first, StringComparison.Ordinal);
        Assert.Contains("Balance = 30", first, StringComparison.Ordinal);
        Assert.Equal(first, await RunAsync(program));
    }

    [Fact]
    public async Task Requests_of_the_page_on_hosting_get_the_answers_that_it_shows()
    {
        using var program = new PageProgram(Server + s_program[s_program.IndexOf("[EventType", StringComparison.Ordinal)..]);
        var address = string.Create(CultureInfo.InvariantCulture, $"localhost:{_ports.Take()}");
        await using var server = ServerProcess.Start("dotnet", [.. program.CommandLine, "--urls", $"http://{address}"], _folder.Path);
        await server.ReadLineAsync("      Application started");
        var page = Checkout.Read("docs", "hosting.md").Replace("localhost:5000", address, StringComparison.Ordinal);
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

    private async Task<string> RunAsync(PageProgram program) => (await Tool.RunAsync(
        "bash", ["-c", $"cd '{_folder.Path}' && exec dotnet {string.Join(' ', program.CommandLine.Select(word => $"'{word}'"))}"]))
        .Succeeded();
}
