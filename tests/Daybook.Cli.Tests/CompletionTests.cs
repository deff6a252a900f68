using Daybook.Servers.Processes;

namespace Daybook.Cli.Tests;

[Integration]
public sealed class CompletionTests
{
    [Theory, Soak]
    [InlineData("daybook str", "streams")]
    [InlineData("daybook events tail --fol", "--follow")]
    [InlineData("daybook projections ", "rebuild")]
    public async Task Bash_completes_words(string typed, string expected)
    {
        var script = $$"""
            daybook() { dotnet exec '{{Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll")}}' "$@"; }
            eval "$(daybook completion bash)"
            COMP_LINE='{{typed}}'; COMP_POINT=${#COMP_LINE}; COMP_WORDS=($COMP_LINE ''); COMP_CWORD={{typed.Split(' ').Length - 1}}
            _daybook; printf '%s\n' "${COMPREPLY[@]}"
            """;
        var run = await Tool.RunAsync("bash", ["-c", script]);
        Assert.Contains(expected, run.Output.Split('\n'));
    }
}
