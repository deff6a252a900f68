using Daybook.Servers.Debian;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Repository.Tests;

[Soak]
public sealed class WorkflowTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Workflows_pass_actionlint()
    {
        var workflows = Directory.GetFiles(Path.Combine(Repository.Root, ".github", "workflows"));
        Assert.NotEmpty(workflows);

        var run = await Tool.RunAsync(await DeveloperTools.ActionlintAsync(), workflows);

        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }
}
