using System.Text.RegularExpressions;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>The application of each release's template passes its tests on today's packages, and answers as on the release's own.</summary>
[Soak]
public sealed partial class ReleasedTemplateTests
{
    private const string Name = "Acme.Stock";
    private const string Template = "daybook";
    private const string Add = "/daybook/commands/Add";

    /// <summary>The recorded results are in this order, so do not change the list.</summary>
    private static readonly (string What, string Path, string? Body, string? Key)[] s_requests =
    [
        ("a command", Add, """{"item":"nail","count":3}""", "first"),
        ("its retry", Add, """{"item":"nail","count":3}""", "first"),
        ("its key with another body", Add, """{"item":"nail","count":4}""", "first"),
        ("a rejected command", Add, """{"item":"nail","count":0}""", "zero"),
        ("a missing member", Add, """{"item":"nail"}""", "missing"),
        ("an unknown member", Add, """{"item":"nail","count":1,"color":"red"}""", "unknown"),
        ("members in upper case", Add, """{"ITEM":"nail","COUNT":1}""", "upper"),
        ("a number as text", Add, """{"item":"screw","count":"2"}""", "text"),
        ("an empty key", Add, """{"item":"","count":1}""", "empty"),
        ("malformed JSON", Add, "{", "malformed"),
        ("an unknown command", "/daybook/commands/Remove", "{}", "remove"),
        ("an aggregate", "/daybook/aggregates/item/nail", null, null),
        ("a missing aggregate", "/daybook/aggregates/item/bolt", null, null),
        ("the health check", "/health", null, null),
        ("the dashboard in production", "/dashboard/", null, null),
    ];

    private static readonly string[] s_members = ["outcome", "version", "reason", "code", "count"];

    public static TheoryData<string> Releases => [.. Release.All.Select(release => release.Name)];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Releases))]
    public async Task Application_gives_the_results_of_the_release(string name)
    {
        var (release, packages) = (Release.Named(name), ApplicationTemplateTests.Packages);
        var results = new ReleaseResults(release, "template.txt");
        if (results.MustRecord(Template))
        {
            using var original = await TemplateSolution.ReleasedAsync(release, packages, Template, Name);
            results.Record(Template, await RunAsync(original));
        }

        using var upgraded = await TemplateSolution.UpgradedAsync(release, packages, Template, Name);
        var differences = results.DifferencesTo(Template, await RunAsync(upgraded));

        Assert.True(differences.Count == 0,
            $"See 'Keeping releases working' in docs/internals/contributing.md.\n{string.Join('\n', differences)}");
    }

    private static async Task<List<string>> RunAsync(TemplateSolution solution)
    {
        var tested = await solution.TestAsync(Name);
        List<string> lines = [$"its tests: {Regex.Replace(Assert.Single(TestCounts().Matches(tested)).Value, " +", " ")}"];
        lines.Add($"warnings: [{string.Join(", ", Warning().Matches(tested).Select(warning => warning.Value).Distinct().Order())}]");

        using var ports = new FreePorts();
        var address = new Uri($"http://127.0.0.1:{ports.Take()}");
        await using var process = ServerProcess.Start("dotnet",
            [solution[$"{Name}/{Name}/bin/Debug/net10.0/{Name}.dll"], "--urls", $"{address}", "--Daybook:AllowAnonymous=true"],
            solution[Name]);
        await Wait.UntilAsync(() => Health.IsGoodAsync(address), "the application was healthy");
        using var client = new ApiClient(address);
        foreach (var (what, path, body, key) in s_requests)
            lines.Add($"{what}: {(body is null ? await GetAsync(client, path) : Describe(await client.PostAsync(path, body, key)))}");
        return lines;
    }

    private static async Task<string> GetAsync(ApiClient client, string path)
    {
        using var response = await client.Http.GetAsync(path);
        return response.Content.Headers.ContentType?.MediaType?.EndsWith("json", StringComparison.Ordinal) == true
            ? Describe(await Answer.OfAsync(response)) : $"{(int)response.StatusCode}";
    }

    /// <summary>Members may be added and messages reworded, so only what a client acts on is compared.</summary>
    private static string Describe(Answer answer) => string.Join(", ",
        s_members.Where(member => answer.Text(member) is not null).Select(member => $"{member} {answer.Text(member)}")
            .Prepend($"{answer.Status}"));

    [GeneratedRegex(@"Failed: +\d+, Passed: +\d+, Skipped: +\d+")]
    private static partial Regex TestCounts();

    [GeneratedRegex(@"(?<=warning )(DAYBOOK|CS)\d+")]
    private static partial Regex Warning();
}
