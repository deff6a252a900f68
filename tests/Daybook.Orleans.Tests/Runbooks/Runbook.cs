using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Daybook.Cli.Tests;

namespace Daybook.Orleans.Tests.Runbooks;

/// <summary>Runs the commands of a page in docs/runbooks, as they stand in its steps.</summary>
internal sealed partial class Runbook
{
    private readonly string[] _steps;
    private readonly IReadOnlyDictionary<string, string> _variables;
    private readonly HashSet<int> _unrun;

    public Runbook(string page, IReadOnlyDictionary<string, string> variables)
    {
        (_steps, _variables) = (Checkout.Read("docs", "runbooks", page).Split("\n## ")[1..], variables);
        foreach (var (index, step) in _steps.Index())
            Assert.Matches($@"(?s)^{index + 1}\. .*\*\*Check:\*\*.*\*\*If it fails:\*\*", step);
        _unrun = [.. Enumerable.Range(1, _steps.Length).Where(step => Line().IsMatch(_steps[step - 1]))];
    }

    /// <summary>Runs a step, and expects one exit code from all its commands.</summary>
    /// <returns>What they printed.</returns>
    public async Task<string> RunAsync(int step, int expected = 0)
    {
        var results = await TryAsync(step);
        var output = string.Join('\n', results.Select(result => result.Output));
        Assert.True(results.Count > 0 && results.TrueForAll(result => result.Code == expected), $"Step {step}: {output}");
        return output;
    }

    /// <summary>Repeats a step that only looks, until its output has a text and its highest exit code is the expected one.</summary>
    public async Task WaitAsync(int step, string text = "", int expected = 0)
    {
        var seen = "";
        var failure = await Record.ExceptionAsync(() => Wait.UntilAsync(async () =>
        {
            var results = await TryAsync(step);
            seen = string.Join('\n', results);
            return results.Max(result => result.Code) == expected && seen.Contains(text, StringComparison.Ordinal);
        }, "the check of the step holds"));
        Assert.True(failure is null, $"Step {step}: {seen} {failure}");
    }

    public void ExpectAllRun() => Assert.Empty(_unrun);

    private async Task<List<(int Code, string Output)>> TryAsync(int step)
    {
        _unrun.Remove(step);
        var results = new List<(int, string)>();
        foreach (Match line in Line().Matches(_steps[step - 1]))
            results.Add(await InProcessTool.ToolAsync([.. CommandLineParser.SplitCommandLine(line.Groups[1].Value)
                .Select(word => Variable().Replace(word, name => _variables[name.Groups[1].Value]))]));
        return results;
    }

    [GeneratedRegex("^daybook (.*)$", RegexOptions.Multiline)]
    private static partial Regex Line();

    [GeneratedRegex(@"\$([A-Z]+)")]
    private static partial Regex Variable();
}
