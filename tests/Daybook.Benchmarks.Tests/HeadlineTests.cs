using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Benchmarks.Tests;

[Integration]
public sealed class HeadlineTests
{
    private const string Python = "/usr/bin/python3";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Chart_and_table_match_the_saved_output()
    {
        await DebianTool.RequireAsync(Python, "python3");
        using var limit = new CancellationTokenSource(Wait.Limit);

        var check = await Tool.RunAsync(Python, [Checkout.PathOf("benchmarks", "headline.py"), "check"], limit.Token);

        Assert.True(check.ExitCode == 0, check.Error);
    }
}
