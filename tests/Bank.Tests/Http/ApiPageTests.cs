using System.Text.RegularExpressions;
using Bank.Tests.Running;
using Daybook.Servers.Processes;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Bank.Tests.Http;

/// <summary>The page that documents the API names what the API has.</summary>
[Integration]
public sealed partial class ApiPageTests
{
    private static readonly string s_page = Checkout.Read("docs", "reference", "bank-api.md");

    [Fact]
    public async Task Every_endpoint_is_on_the_page()
    {
        await using var bank = await RunningBank.StartAsync();
        var routes = bank.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            // those of the dashboard are for its page alone
            .Where(endpoint => endpoint.Metadata.GetMetadata<IExcludeFromDescriptionMetadata>() is null)
            .Select(endpoint => Parameter().Replace("/" + endpoint.RoutePattern.RawText!.TrimStart('/'), "")).ToHashSet();
        Assert.Superset(new HashSet<string> { "/accounts", "/accounts/", "/entries", "/entries/", "/stats" }, routes);
        Assert.DoesNotContain(routes, route => !Regex.IsMatch(s_page, $@"{Regex.Escape(route)}{(route.EndsWith('/') ? "[A-Z]" : "[`?]")}"));
    }

    [Fact]
    public async Task Request_of_the_page_opens_an_account()
    {
        await using var bank = await RunningBank.StartAsync();
        var request = Request().Match(s_page).Value.Replace("http://localhost:5080/", $"{bank.Address}", StringComparison.Ordinal);
        var answer = (await Tool.RunAsync("bash", ["-c", request])).Succeeded();
        Assert.StartsWith("HTTP/1.1 201 Created", answer, StringComparison.Ordinal);
        Assert.Contains("Location: /accounts/alice", answer, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_reason_of_a_refusal_is_on_the_page()
    {
        var sources = Directory.EnumerateFiles(Checkout.PathOf("samples", "Bank"), "*.cs", SearchOption.AllDirectories);
        var reasons = sources.SelectMany(file => Reason().Matches(File.ReadAllText(file)).Select(match => match.Groups[1].Value))
            .ToHashSet();
        Assert.InRange(reasons.Count, 8, int.MaxValue);
        Assert.DoesNotContain(reasons, reason => !s_page.Contains($"`{reason}`", StringComparison.Ordinal));
    }

    [Fact]
    public void The_HTTP_guide_shows_the_module_that_the_browser_tests_run() => Assert.Contains(
        $"```js\n{Checkout.Read("samples", "Bank", "wwwroot", "payments.js")}```", Checkout.Read("docs", "build", "hosting.md"),
        StringComparison.Ordinal);

    /// <summary>A command, with the lines on which it goes on.</summary>
    [GeneratedRegex(@"^curl (.*\\\n)*.*$", RegexOptions.Multiline)]
    private static partial Regex Request();

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameter();

    [GeneratedRegex("""Decision\.Reject\(\s*"([a-z-]+)""")]
    private static partial Regex Reason();
}
