using Daybook.Cli;

namespace Daybook.Releases.Tests.Support;

internal static class InProcessTool
{
    /// <summary>Runs the tool, and fails if it does.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="highest">The highest exit code that is no failure; 1 for commands that report a finding by it.</param>
    /// <returns>What it printed, errors included.</returns>
    public static async Task<string> RunAsync(string[] words, int highest = 0)
    {
        using var output = new StringWriter();
        var code = await DaybookTool.RunAsync(words, _ => null, output, output);
        Assert.True(code <= highest, $"'daybook {string.Join(' ', words)}' returned {code}: {output}");
        return output.ToString();
    }
}
