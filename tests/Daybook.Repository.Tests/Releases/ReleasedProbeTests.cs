using Daybook.Repository.Tests.Examples;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Packages;

namespace Daybook.Repository.Tests.Releases;

/// <summary>A probe tries the ways to write something, and lists those that work. What worked in any release must work today.</summary>
[Integration]
public sealed class ReleasedProbeTests
{
    private const string Folder = "tests/Releases/Probes";

    public static TheoryData<string> Probes => [.. Directory.GetFiles(Checkout.PathOf(Folder)).Select(path => Path.GetFileName(path))];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Probes))]
    public async Task Case_that_worked_in_any_release_works_today(string probe)
    {
        var working = await RunAsync(probe, ExampleAssemblies.Today);
        foreach (var release in Release.All.SkipWhile(release => release.Name != "0.4.0"))
        {
            Repository.ExpectNone(await BrokenAsync(release, probe, working),
                $"These cases of {probe} worked in {release.Name}. Restore the behavior, and leave a stricter rule to the edition.");
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Timers_that_a_release_has_broken_are_found()
    {
        const string Probe = "TimerKeys.cs";

        var broken = await BrokenAsync(Release.Named("0.4.0"), Probe, await RunAsync(Probe, Release.Named("0.5.0")));

        Assert.Contains("order first: OrderOnly sets a, AfterPayment cancels", broken);
        Assert.Contains("order first: ByKey sets a", broken);
    }

    private static async Task<IReadOnlyList<string>> BrokenAsync(Release release, string probe, IReadOnlyList<string> working)
    {
        var results = new ReleaseResults(release, "probes.txt");
        if (results.MustRecord(probe))
            results.Record(probe, await RunAsync(probe, release));
        return results.MissingFrom(probe, working);
    }

    private static async Task<IReadOnlyList<string>> RunAsync(string probe, Release release)
    {
        using var folder = new TemporaryFolder();
        return await RunAsync(probe, await ExampleAssemblies.OfAsync(release, folder, ["Daybook.Abstractions", "Daybook.Core"]));
    }

    private static async Task<IReadOnlyList<string>> RunAsync(string probe, ExampleAssemblies assemblies)
    {
        var process = new ExampleProcess(Repository.Root, assemblies) { Support = [] };
        var run = await process.RunAsync(new ExampleProgram(Repository.Read($"{Folder}/{probe}")), ExampleProcess.Limit);
        Repository.ExpectNone(run.Failures, $"{probe} must run to its end.");
        Assert.NotEmpty(run.Results);
        return run.Results;
    }
}
