using System.Collections.Concurrent;
using System.Text;
using Daybook.Repository.Tests.Examples;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;

namespace Daybook.Repository.Tests.Releases;

/// <summary>The examples in the manual of the last release give the same results on today's assemblies as on the release's own.</summary>
[Soak]
public sealed class ReleasedManualTests
{
    private const string Recorded = "manual.txt";

    public static TheoryData<string> Releases => [.. Release.All.Select(release => release.Name)];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Releases))]
    public async Task Examples_give_the_results_of_the_release(string name)
    {
        var release = Release.Named(name);
        var manual = await ReleasedManual.OfAsync(release);
        var pages = Environment.GetEnvironmentVariable("DAYBOOK_PAGES")?.Split(',').Intersect(manual.Pages) ?? manual.Pages;
        using var folder = new TemporaryFolder();
        var released = new Lazy<Task<ExampleAssemblies>>(() => ExampleAssemblies.OfAsync(release, folder));
        ConcurrentBag<string> differences = [];

        await Parallel.ForEachAsync(pages, async (page, _) =>
        {
            foreach (var difference in await DifferencesAsync(release, manual, page, ExampleAssemblies.Today, released))
                differences.Add($"{page}: {difference}");
        });

        Assert.Contains("README.md", manual.Pages);
        Repository.ExpectNone(differences.Order(),
            $"Programs of {name} behave differently. Restore the behavior, or give the change an upgrade step. " +
            "See 'Keeping releases working' in docs/internals/contributing.md. " +
            "DAYBOOK_PAGES=docs/a.md,docs/b.md runs single pages.");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Seeded_change_that_fails_no_program_is_found()
    {
        var release = Release.All[^1];
        using var folder = new TemporaryFolder();
        var changed = ExampleAssemblies.Today;
        foreach (var assembly in new[] { typeof(Book).Assembly, typeof(Outcome).Assembly })
            changed = changed.With(Patch(assembly.Location, "not-found", "not-there", folder));

        var differences = await DifferencesAsync(release, await ReleasedManual.OfAsync(release), "docs/build/programming-model.md",
            changed, new(() => throw new InvalidOperationException("Record the results first.")));

        Assert.Contains("was 'SendAsync: rejected as not-found', is 'SendAsync: rejected as not-there'", differences);
    }

    private static async Task<IReadOnlyList<string>> DifferencesAsync(
        Release release, ReleasedManual manual, string page, ExampleAssemblies assemblies, Lazy<Task<ExampleAssemblies>> released)
    {
        var results = new ReleaseResults(release, Recorded);
        if (results.MustRecord(page))
        {
            var original = await manual.RunAsync(page, await released.Value);
            if (original.Failures.Count > 0)
                return [.. original.Failures.Select(failure => $"on {release.Name} itself: {failure}")];
            results.Record(page, original.Results);
        }
        var run = await manual.RunAsync(page, assemblies);
        return run.Failures.Count > 0 ? run.Failures : results.DifferencesTo(page, run.Results);
    }

    /// <summary>Copies an assembly, with one string literal replaced by another of the same length.</summary>
    private static string Patch(string assembly, string literal, string by, TemporaryFolder folder)
    {
        var (bytes, copy) = (File.ReadAllBytes(assembly), folder[Path.GetFileName(assembly)]);
        while (bytes.AsSpan().IndexOf(Encoding.Unicode.GetBytes(literal)) is var at and >= 0)
            Encoding.Unicode.GetBytes(by).CopyTo(bytes, at);
        File.WriteAllBytes(copy, bytes);
        return copy;
    }
}
