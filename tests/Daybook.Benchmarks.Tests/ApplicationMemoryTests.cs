using Daybook.Benchmarks.Application;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Benchmarks.Tests;

/// <summary>The scenario <c>application</c>, whose process checks its own results and live heap.</summary>
[Soak]
public sealed class ApplicationMemoryTests(ITestOutputHelper output)
{
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("folder", null)]
    [InlineData("folder", 96)]
    [InlineData("postgres", null)]
    [InlineData("postgres", 96)]
    public async Task Whole_application_stays_within_its_budget_in_a_heap_of_384_MiB(string store, int? budget)
    {
        using var folder = new TemporaryFolder();
        var lines = new List<string>();
        var arguments = new BenchmarkArguments
        {
            Scenario = "application", Events = Tier.Size(20_000, 2_000_000), HeapLimit = 384, Store = store, Budget = budget,
        };

        await ApplicationScenario.MeasureAsync(arguments, folder.Path, line =>
        {
            lines.Add(line);
            output.WriteLine(line);
        });

        var last = Assert.Single(lines, line => line.Contains("phase=check", StringComparison.Ordinal));
        Assert.Contains("heap_limit_mib=384", last, StringComparison.Ordinal);
        Assert.Contains($"budget_mib={budget}", last, StringComparison.Ordinal);
    }
}
