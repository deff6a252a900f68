using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>Command lines that cannot be read.</summary>
public sealed class MistakeTests
{
    [Theory]
    [InlineData("leases --book data", "Usage: daybook leases list.")]
    [InlineData("streams --book data", "Usage: daybook streams list|read.")]
    [InlineData("streams read --book data", "Usage: daybook streams read <stream>.")]
    [InlineData("streams list", "Usage: daybook streams list [<prefix>].")]
    [InlineData("events find --since yesterday --book data", "'yesterday' is not a valid time. Use the form 2026-12-22T06:30:00Z.")]
    public async Task Error_shows_what_the_command_takes(string line, string expected)
    {
        var (code, output) = await ToolAsync(line.Split(' '));
        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }
}
