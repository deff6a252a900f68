using Daybook.Cli;

namespace Daybook.Cluster.Tests.Support;

/// <summary>The tool <c>daybook</c>, in this process.</summary>
internal static class Tools
{
    /// <summary>Runs a command, and fails unless it returns the given code.</summary>
    /// <returns>What it wrote.</returns>
    public static async Task<string> ExpectAsync(int code, params string[] words)
    {
        using var output = new StringWriter();
        var returned = await DaybookTool.RunAsync(words, _ => null, output, output);
        Assert.True(returned == code, $"'{string.Join(' ', words)}' returned {returned}: {output}");
        return output.ToString();
    }
}
