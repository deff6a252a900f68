using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Daybook.Cli;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>The command lines of the tool <c>daybook</c> in the readme and in docs.</summary>
internal static partial class DocumentedLines
{
    /// <summary>The steps of these runbooks depend on each other, so tests of their own run them in order.</summary>
    private static readonly string[] s_runInOrder =
    [
        "changing-an-event.md", "rolling-back.md", "restoring-replicas.md", "offboarding.md",
        "setting-up-a-cluster.md", "replacing-a-bookie.md", "restoring-a-cluster.md", "deleting-a-book.md", "disaster-recovery.md",
    ];

    /// <summary>All, each once. Text that only names a command, such as <c>daybook keys copy</c>, is not among them.</summary>
    public static IReadOnlyList<string> All { get; } =
        [.. Directory.EnumerateFiles(Checkout.PathOf("docs"), "*.md", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(page => !s_runInOrder.Contains(Path.GetFileName(page)))
            .Append(Checkout.PathOf("README.md")).Where(page => Path.GetFileName(page) != Correcting)
            .SelectMany(page => In(File.ReadAllText(page))).Where(line => !ChangesPause(line)).Distinct()];

    /// <summary>The runbook whose lines <c>RedactActionTests</c> runs in order, as a user who may act.</summary>
    public static string Correcting => "correcting-an-event.md";

    /// <summary>Whether <c>PauseActionTests</c> runs a line, in order and as a user who may act.</summary>
    public static bool ChangesPause(string line) => line.Split(' ') is [_, "reactions", "pause" or "rewind" or "resume", "mail", ..];

    /// <summary>The command lines of a page. <c>…</c> stands for what the last line with the same command had.</summary>
    internal static IEnumerable<string> In(string page)
    {
        var tool = DaybookTool.Create(_ => null, null);
        var complete = new Dictionary<string, string>();
        foreach (Match found in Lines().Matches(page))
        {
            var line = Spaces().Replace(found.Groups["line"].Value.Trim(), " ");
            if (found.Value[0] == '`' && tool.Parse(line).Tokens.All(word => word.Type == TokenType.Command))
                continue;
            var command = line.Split(' ')[1];
            if (line.Contains('…', StringComparison.Ordinal))
                line = line.Replace("…", complete.GetValueOrDefault(command, "…"), StringComparison.Ordinal);
            else
                complete[command] = line[$"daybook {command}".Length..].Trim();
            yield return line;
        }
    }

    /// <summary>A line of a code block, a command within another one, or code within a sentence.</summary>
    [GeneratedRegex(@"^ *(?<line>daybook .*)$|\$\((?<line>daybook [^)]*)\)|`(?<line>daybook [^`]*)`", RegexOptions.Multiline)]
    private static partial Regex Lines();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
